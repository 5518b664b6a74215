package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	pb "example.org/jobs/gen/synod/v1"
)

const maxResultBytes = 64 << 10

// The causes for which the worker stops an attempt.
var (
	errCancelled = errors.New("cancelled")
	errTimedOut  = errors.New("timed out")
	errEvicted   = errors.New("drained")
	errLost      = errors.New("lost contact with the cluster")
)

type attempt struct {
	// The latest report, and the sequence number with which it was last sent.
	report   *pb.AttemptReport
	sequence uint64
	// Nil for an at-least-once job.
	lease *lease
	stop  context.CancelCauseFunc
}

// startAttempt runs the job's handler in a goroutine, which sends its last report to finished.
func startAttempt(job *pb.Assignment, leaseStart time.Time, finished chan<- *pb.AttemptReport) *attempt {
	ctx, stop := context.WithCancelCause(context.Background())
	a := &attempt{
		stop: stop,
		report: &pb.AttemptReport{
			JobId:        job.JobId,
			Attempt:      job.Attempt,
			FencingToken: job.FencingToken,
			StartedAtMs:  proto.Int64(time.Now().UnixMilli()),
		},
	}
	if duration, ok := leaseDuration(job.Spec); ok {
		a.lease = newLease(leaseStart, duration, func() { stop(errLost) })
	}
	report := proto.CloneOf(a.report)
	go func() {
		defer stop(nil)
		if ms := job.Spec.StartToCloseTimeoutMs; ms > 0 {
			timeout := time.AfterFunc(milliseconds(ms), func() { stop(errTimedOut) })
			defer timeout.Stop()
		}
		result, err := callHandler(ctx, job)
		if err != nil {
			err = cmp.Or(context.Cause(ctx), err)
			log.Printf("job %s: %v", job.JobId, err)
		}
		report.End = endOf(result, err)
		report.FinishedAtMs = proto.Int64(time.Now().UnixMilli())
		finished <- report
	}()
	return a
}

func callHandler(ctx context.Context, job *pb.Assignment) (result []byte, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("panic: %v", value)
		}
	}()
	result, err = handlers[job.Spec.GetHandler().Handler](ctx, job)
	if err == nil && len(result) > maxResultBytes {
		return nil, fmt.Errorf("the result has %d bytes; at most %d are allowed", len(result), maxResultBytes)
	}
	return result, err
}

func endOf(result []byte, err error) *pb.AttemptEnd {
	outcome := pb.AttemptState_ATTEMPT_STATE_FAILED
	switch err {
	case nil:
		return &pb.AttemptEnd{Outcome: pb.AttemptState_ATTEMPT_STATE_SUCCEEDED, Result: result}
	case errCancelled:
		outcome = pb.AttemptState_ATTEMPT_STATE_CANCELLED
	case errTimedOut:
		outcome = pb.AttemptState_ATTEMPT_STATE_TIMED_OUT
	case errEvicted, errLost:
		outcome = pb.AttemptState_ATTEMPT_STATE_LOST
	}
	// A report with a huge message or with invalid UTF-8 could never be sent.
	return &pb.AttemptEnd{Outcome: outcome, Message: strings.ToValidUTF8(fmt.Sprintf("%.2000s", err), "?")}
}
