"""The worker's side of the protocol in agent_service.proto. Only the supervisor imports this package."""
