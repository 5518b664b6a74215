"""What Linux has and macOS lacks. Lint refuses it in the source, and tests remove it from running workers."""

import re

#: The attributes of the standard library's modules, as its documentation states their availability.
ATTRIBUTES = {
    "fcntl": re.compile(r"F_[GS]ETPIPE_SZ|F_(ADD|GET)_SEALS|F_SEAL_\w+|F_[GS]ETSIG|F_NOTIFY|FICLONE\w*"),
    "mmap": re.compile(r"MAP_(POPULATE|STACK)|MADV_(DONTFORK|DONTDUMP|HUGEPAGE|REMOVE)"),
    "os": re.compile(
        r"memfd_create|pidfd_open|eventfd\w*|timerfd_\w+|sched_[gs]et(affinity|param|scheduler)|pipe2|waitid|splice"
        r"|copy_file_range|unshare|setns|[gs]etres[ug]id|getrandom|fdatasync|posix_f(advise|allocate)|\w+xattr"
        r"|O_(TMPFILE|PATH|DIRECT|NOATIME)|P_PIDFD|MFD_\w+"
    ),
    "resource": re.compile(r"prlimit|RUSAGE_THREAD|RLIMIT_(MSGQUEUE|NICE|RTPRIO|RTTIME|SIGPENDING)"),
    "select": re.compile(r"epoll|EPOLL\w+|POLLRDHUP"),
    "signal": re.compile(r"SIGRTM(IN|AX)|SIG(PWR|POLL|CLD|STKFLT)|sigtimedwait|sigwaitinfo|pidfd_send_signal"),
    "socket": re.compile(
        r"SOCK_(SEQPACKET|CLOEXEC|NONBLOCK)|SO_(PEERCRED|PASSCRED)|MSG_MORE|TCP_(CORK|KEEPIDLE|USER_TIMEOUT)"
    ),
    "time": re.compile(r"CLOCK_(BOOTTIME|TAI)|pthread_getcpuclockid"),
}

PATH = re.compile(r"/(proc|sys|dev/shm)(/|$)")
