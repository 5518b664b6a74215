package main

import (
	"cmp"
	"time"

	pb "example.org/jobs/gen/synod/v1"
)

// A lease stops an attempt before the cluster can give its job to another worker.
type lease struct {
	duration time.Duration
	end      time.Time
	timer    *time.Timer
}

func newLease(start time.Time, duration time.Duration, lapse func()) *lease {
	end := start.Add(duration)
	return &lease{duration: duration, end: end, timer: time.AfterFunc(time.Until(end), lapse)}
}

// renew counts the lease from a later start, unless it has lapsed.
func (l *lease) renew(start time.Time) {
	if time.Now().Before(l.end) {
		l.end = start.Add(l.duration)
		l.timer.Reset(time.Until(l.end))
	}
}

// leaseDuration returns false for a job that has no lease.
func leaseDuration(spec *pb.JobSpec) (time.Duration, bool) {
	lostAfter := milliseconds(cmp.Or(spec.LostAfterMs, 10_000))
	margin := max(700*time.Millisecond, 500*time.Millisecond+lostAfter/500)
	return lostAfter - margin, spec.Mode != pb.ExecutionMode_EXECUTION_MODE_AT_LEAST_ONCE
}

func compareBallots(a, b *pb.Ballot) int {
	return cmp.Or(
		cmp.Compare(a.GetRound(), b.GetRound()),
		cmp.Compare(a.GetPriority(), b.GetPriority()),
		cmp.Compare(a.GetNodeId(), b.GetNodeId()),
	)
}

func milliseconds(ms uint32) time.Duration {
	return time.Duration(ms) * time.Millisecond
}
