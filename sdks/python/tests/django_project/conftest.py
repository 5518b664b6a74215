# Django's own runner runs the tests in `project`, because a process can set up only one Django project.
collect_ignore = ["project"]
