"""The agent for Python."""
