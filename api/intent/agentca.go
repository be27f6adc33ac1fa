package intent

// AgentCAPath is the path of the agent CA.
const AgentCAPath Path = "/v2/agent-ca"
