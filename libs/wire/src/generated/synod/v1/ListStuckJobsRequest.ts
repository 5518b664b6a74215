// Original file: synod/v1/workflow_views.proto


export interface ListStuckJobsRequest {
}

export interface ListStuckJobsRequest__Output {
}
