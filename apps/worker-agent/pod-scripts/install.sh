#!/bin/sh
# Runs in a pod's init container, and copies the runtime into the volume that the job's container shares. Node comes
# with its own loader and libraries, and BusyBox is static, so the job's image needs to provide nothing.
set -eu
scripts=${0%/*}
target=/synod/runtime
node=$(command -v node)

mkdir -p "$target/lib"
cp "$node" "$(command -v busybox)" "$scripts/init.sh" "$scripts/../pod.bundle.cjs" "$target"
cp -R "$scripts/../proto-assets" "$target"
ln -sf busybox "$target/mkfifo"
for library in $(LD_TRACE_LOADED_OBJECTS=1 "$node" | grep -o '/[^ ]*'); do
  case $library in
    */ld-*) cp "$library" "$target/loader" ;;
    *) cp "$library" "$target/lib" ;;
  esac
done
# The job's container may run as another user.
chmod -R a+rX "$target"
