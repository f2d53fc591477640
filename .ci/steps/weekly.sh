# Other people's programs, other versions of Kubernetes, builds from nothing, and the largest inputs.

# Each job lists paths in `covers`. GitHub runs all jobs each week, and a job also when a change touches its file or these paths.
steps=(tools)
