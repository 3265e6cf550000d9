"""The states in which a lease or a job is over."""

ENDED_LEASE_STATES = ("ended", "failed")
ENDED_JOB_STATES = ("succeeded", "failed", "stopped")
