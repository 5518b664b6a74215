package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"time"

	"github.com/google/uuid"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	pb "example.org/jobs/gen/synod/v1"
	"example.org/jobs/internal/cluster"
)

const (
	longPollMs  = 5_000
	tryTimeout  = 10 * time.Second
	callTimeout = 2 * time.Minute
	roundPause  = 500 * time.Millisecond
)

// A client calls whichever coordinator answers. It is not safe for concurrent use.
type client struct {
	conns   []*grpc.ClientConn
	current int
}

func newClient(addresses []string) (*client, error) {
	c := &client{}
	for _, address := range addresses {
		conn, err := cluster.Dial(address)
		if err != nil {
			return nil, err
		}
		c.conns = append(c.conns, conn)
	}
	return c, nil
}

// call repeats try until it succeeds, fails for good, or runs out of time.
func call[T any](ctx context.Context, c *client, try func(context.Context, *grpc.ClientConn) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	ctx = metadata.AppendToOutgoingContext(ctx, "synod-known-fields", "ValueRef.sha256")

	for tries := 1; ; tries++ {
		tryCtx, cancelTry := context.WithTimeout(ctx, tryTimeout)
		response, err := try(tryCtx, c.conns[c.current])
		cancelTry()

		var pause time.Duration
		retry := cluster.Detail[errdetails.RetryInfo](err)
		switch code := status.Code(err); {
		case code == codes.Unavailable || code == codes.DeadlineExceeded:
			c.current = (c.current + 1) % len(c.conns)
			if tries%len(c.conns) == 0 {
				pause = roundPause
			}
		case code == codes.ResourceExhausted && retry != nil:
			pause = retry.RetryDelay.AsDuration()
		default:
			return response, err
		}
		select {
		case <-time.After(pause):
			log.Printf("retrying: %v", err)
		case <-ctx.Done():
			return response, err
		}
	}
}

// submit returns the id of the new job. All tries have the same key, so they create only one job.
func (c *client) submit(ctx context.Context, spec *pb.JobSpec) (string, error) {
	request := &pb.SubmitJobRequest{Spec: spec, IdempotencyKey: "synod-auto-" + uuid.NewString()}
	response, err := call(ctx, c, func(ctx context.Context, conn *grpc.ClientConn) (*pb.SubmitJobResponse, error) {
		return pb.NewJobServiceClient(conn).SubmitJob(ctx, request)
	})
	return response.GetJobId(), err
}

// result waits for a handler job to finish. It returns an error unless the job has succeeded.
func (c *client) result(ctx context.Context, jobID string) ([]byte, error) {
	for {
		response, err := call(ctx, c, func(ctx context.Context, conn *grpc.ClientConn) (*pb.GetJobResponse, error) {
			return pb.NewJobServiceClient(conn).GetJob(ctx, &pb.GetJobRequest{JobId: jobID, WaitMs: longPollMs})
		})
		if err != nil {
			return nil, err
		}
		job := response.Job
		var last *pb.Attempt
		if len(job.Attempts) > 0 {
			last = job.Attempts[len(job.Attempts)-1]
		}
		switch job.State {
		case pb.JobState_JOB_STATE_SUCCEEDED:
			if ref := last.GetResultRef(); ref != nil {
				return c.download(ctx, &pb.DownloadValueRequest{JobId: jobID, Sha256: ref.Sha256})
			}
			return last.GetResult(), nil
		case pb.JobState_JOB_STATE_FAILED, pb.JobState_JOB_STATE_CANCELLED, pb.JobState_JOB_STATE_EXPIRED:
			return nil, fmt.Errorf("job %s ended as %s: %s", jobID, job.State, last.GetMessage())
		}
	}
}

func (c *client) download(ctx context.Context, request *pb.DownloadValueRequest) ([]byte, error) {
	return call(ctx, c, func(ctx context.Context, conn *grpc.ClientConn) ([]byte, error) {
		stream, err := pb.NewValueServiceClient(conn).DownloadValue(ctx, request)
		if err != nil {
			return nil, err
		}
		var value []byte
		for {
			chunk, err := stream.Recv()
			if err == io.EOF {
				return value, nil
			}
			if err != nil {
				return nil, err
			}
			value = append(value, chunk.Data...)
		}
	})
}
