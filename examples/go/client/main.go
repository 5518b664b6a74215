// Client submits a job for each line of its input, and prints the results in the same order.
package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"

	pb "example.org/jobs/gen/synod/v1"
	"example.org/jobs/internal/cluster"
)

func main() {
	handler := flag.String("handler", "echo", "the handler that runs the jobs")
	flag.Parse()
	if err := run(context.Background(), *handler); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, handler string) error {
	input, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	c, err := newClient(cluster.Addresses())
	if err != nil {
		return err
	}

	var jobIDs []string
	for line := range bytes.Lines(input) {
		task := &pb.HandlerTask{Handler: handler, Payload: bytes.TrimSpace(line)}
		jobID, err := c.submit(ctx, &pb.JobSpec{Task: &pb.JobSpec_Handler{Handler: task}})
		if err != nil {
			return err
		}
		jobIDs = append(jobIDs, jobID)
	}
	for _, jobID := range jobIDs {
		result, err := c.result(ctx, jobID)
		if err != nil {
			return err
		}
		fmt.Printf("%s\n", result)
	}
	return nil
}
