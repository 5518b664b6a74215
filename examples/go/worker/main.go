// Worker runs the handlers below. On SIGTERM or Ctrl-C, it finishes its attempts and exits.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/google/uuid"

	pb "example.org/jobs/gen/synod/v1"
	"example.org/jobs/internal/cluster"
)

// A handler returns the result of an attempt. It must return as soon as ctx is done,
// because the job may then start on another worker.
type handler func(ctx context.Context, job *pb.Assignment) ([]byte, error)

var handlers = map[string]handler{"echo": echo, "sleep": sleep}

// echo returns the payload, or the index of an array task.
func echo(_ context.Context, job *pb.Assignment) ([]byte, error) {
	if job.Part.GetSize() > 0 {
		return json.Marshal(job.Part.Index)
	}
	return job.Spec.GetHandler().Payload, nil
}

// sleep waits for as many milliseconds as the payload says.
func sleep(ctx context.Context, job *pb.Assignment) ([]byte, error) {
	var ms int
	if err := json.Unmarshal(job.Spec.GetHandler().Payload, &ms); err != nil {
		return nil, err
	}
	select {
	case <-time.After(time.Duration(ms) * time.Millisecond):
		return json.Marshal(ms)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func main() {
	shutdown, restoreSignals := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// A second signal kills the process.
	context.AfterFunc(shutdown, restoreSignals)

	w := newWorker(cmp.Or(os.Getenv("WORKER_ID"), "go-"+uuid.NewString()))
	if err := w.run(shutdown, cluster.Addresses()); err != nil {
		log.Fatal(err)
	}
}
