// Original file: synod/v1/cluster_service.proto


export interface SetBacklogBudgetResponse {
}

export interface SetBacklogBudgetResponse__Output {
}
