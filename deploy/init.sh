#!/bin/sh
# Runs a program as the child of this shell, which is the container's first process. While it waits, the shell reaps the
# orphaned processes that jobs leave behind. Node doesn't do that, and Kubernetes has no `--init`.

forward() {
  # The program hasn't started yet, so there is nothing to stop.
  [ -n "${!:-}" ] || exit 0
  interrupted=true
  kill -s "$1" "$!" 2>/dev/null
}
trap 'forward HUP' HUP
trap 'forward INT' INT
trap 'forward TERM' TERM

# An arbitrary user, as on OpenShift, can't switch to the image's user for jobs, and has no home of its own.
if [ "$(id -u)" != 0 ] && [ "$(id -u)" != 1000 ]; then
  [ "$SYNOD_JOB_USER" != node ] || unset SYNOD_JOB_USER
  [ "$HOME" != / ] || HOME=/home/node
fi

# In a session of its own, the program gets a terminal's Ctrl-C only once. A second one would end it without a drain.
setsid "$@" &

# A signal ends `wait` early, with a status that isn't the program's.
interrupted=true
while [ "$interrupted" = true ]; do
  interrupted=false
  wait "$!"
  status=$?
done
exit "$status"
