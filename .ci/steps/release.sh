# The optimized programs, and the tests that need them. Run it before a release.
steps=(tools)
