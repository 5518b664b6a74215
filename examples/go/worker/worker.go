package main

import (
	"context"
	"errors"
	"log"
	"maps"
	"slices"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "example.org/jobs/gen/synod/v1"
	"example.org/jobs/internal/cluster"
)

const (
	capacity       = 8
	reconnectPause = 200 * time.Millisecond
)

var errOtherCluster = errors.New("the cluster was replaced or restored: start the worker again")

// A worker holds what outlives a session. Handlers send to finished, and all else belongs to the goroutine of run.
type worker struct {
	id          string
	incarnation uint64
	finished    chan *pb.AttemptReport
	// The attempts that are running or whose end is not yet acknowledged, by fencing token.
	attempts      map[uint64]*attempt
	highestToken  uint64
	highestBallot *pb.Ballot
	lastWelcome   *pb.Welcome
	// The number of the last report or heartbeat.
	sequence uint64
}

func newWorker(id string) *worker {
	return &worker{
		id:          id,
		incarnation: uint64(time.Now().UnixMilli()),
		finished:    make(chan *pb.AttemptReport),
		attempts:    map[uint64]*attempt{},
	}
}

// run opens sessions with one coordinator after another, until the worker has shut down or can't go on.
func (w *worker) run(shutdown context.Context, addresses []string) error {
	for turn := 0; shutdown.Err() == nil || len(w.attempts) > 0; turn++ {
		address := addresses[turn%len(addresses)]
		err := runSession(shutdown, w, address)
		if err == nil || isFinal(err) {
			return err
		}
		log.Printf("the session with %s ended: %v", address, err)
		time.Sleep(max(reconnectPause, cluster.Detail[errdetails.RetryInfo](err).GetRetryDelay().AsDuration()))
	}
	return nil
}

func isFinal(err error) bool {
	switch status.Code(err) {
	case codes.InvalidArgument, codes.Unauthenticated, codes.PermissionDenied:
		return true
	case codes.ResourceExhausted:
		return cluster.Detail[errdetails.RetryInfo](err) == nil
	case codes.FailedPrecondition:
		return cluster.Detail[errdetails.ErrorInfo](err).GetReason() == "INCARNATION_OUTDATED"
	}
	return errors.Is(err, errOtherCluster)
}

func (w *worker) hello() *pb.Hello {
	hello := &pb.Hello{
		WorkerId:        w.id,
		Incarnation:     w.incarnation,
		Capacity:        capacity,
		Handlers:        slices.Sorted(maps.Keys(handlers)),
		RunsParts:       true,
		Features:        []string{"params"},
		ServedClusterId: w.lastWelcome.GetClusterId(),
		ServedBase:      w.lastWelcome.GetBase(),
		ServedToken:     w.highestToken,
	}
	for token, a := range w.attempts {
		hello.Held = append(hello.Held, &pb.AttemptRef{JobId: a.report.JobId, Attempt: a.report.Attempt, FencingToken: token})
	}
	return hello
}

func (w *worker) welcome(welcome *pb.Welcome) error {
	if last := w.lastWelcome; last != nil && (last.ClusterId != welcome.ClusterId || last.Base != welcome.Base) {
		return errOtherCluster
	}
	w.lastWelcome = welcome
	w.stop(welcome.Outdated, errLost)
	for _, ref := range welcome.Outdated {
		delete(w.attempts, ref.FencingToken)
	}
	return nil
}

func (w *worker) stop(refs []*pb.AttemptRef, cause error) {
	for _, ref := range refs {
		if a, ok := w.attempts[ref.FencingToken]; ok {
			a.stop(cause)
		}
	}
}
