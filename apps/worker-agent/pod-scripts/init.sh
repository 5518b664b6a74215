# The first process of a job's container, run by BusyBox. It starts the runtime and reaps orphaned processes. When it
# exits, the kernel kills everything else in the container.
runtime=/synod/runtime
busybox=$runtime/busybox

if [ $$ != 1 ]; then
  echo "the job's container needs its own process namespace: remove hostPID and shareProcessNamespace" >&2
  exit 1
fi

# Ends the container when the lease has lapsed, even if Node is frozen. The runtime writes the deadline, in hundredths
# of a second since boot.
watch_lease() {
  while :; do
    pause=25
    if read -r deadline 2>/dev/null </synod/lease; then
      read -r now _ </proc/uptime
      left=$((deadline - ${now%.*}${now#*.}))
      [ "$left" -gt 0 ] || break
      pause=$((left < 99 ? left : 99))
    fi
    hundredths=$((100 + pause))
    "$busybox" sleep "0.${hundredths#1}"
  done
  echo 'its worker lease lapsed' >&2
  kill -s ALRM 1
}

# The runtime gets SIGTERM only once, because a second one would end it before its report.
stop() {
  [ -n "$node" ] || exit 143
  interrupted=true
  [ -n "$stopping" ] || kill -s TERM "$node"
  stopping=true
}

node=
stopping=
trap 'exit 137' ALRM
# Kubernetes stops a container with its image's STOPSIGNAL. The numbers are the real-time signals.
trap stop HUP INT QUIT ABRT USR1 USR2 TERM WINCH PWR $("$busybox" seq 35 64)
watch_lease &

# The image's variables, such as NODE_OPTIONS and LD_PRELOAD, are for the job alone. It gets them from /proc/1/environ.
"$busybox" env -i "$runtime/loader" --library-path "$runtime/lib" \
  "$runtime/node" --max-semi-space-size=2 "$runtime/pod.bundle.cjs" &
node=$!

# A signal ends `wait` early, with a status that isn't the runtime's.
interrupted=true
while [ "$interrupted" = true ]; do
  interrupted=false
  wait "$node"
  status=$?
done
# After the status 0, the kubelet would call the pod succeeded, and drop the reason for which it has stopped the pod.
[ -z "$stopping" ] || status=143
exit "$status"
