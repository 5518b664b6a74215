// Original file: synod/v1/agent_service.proto


export interface Recall {
}

export interface Recall__Output {
}
