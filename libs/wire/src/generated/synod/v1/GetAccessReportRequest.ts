// Original file: synod/v1/access_service.proto


export interface GetAccessReportRequest {
}

export interface GetAccessReportRequest__Output {
}
