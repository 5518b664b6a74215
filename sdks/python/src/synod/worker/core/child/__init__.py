"""The process that runs handlers. It never imports grpc, so handlers are free to fork."""
