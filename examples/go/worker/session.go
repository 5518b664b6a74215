package main

import (
	"context"
	"errors"
	"io"
	"log"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	pb "example.org/jobs/gen/synod/v1"
	"example.org/jobs/internal/cluster"
)

const (
	welcomeTimeout = 5 * time.Second
	// The worker leaves a coordinator that acknowledges no heartbeat for this long.
	silenceTimeout = 3 * time.Second
)

// A session is the worker's conversation with one coordinator.
//
// It ignores the errors of Send, because Recv on the same stream then fails with the real status.
type session struct {
	*worker
	service    pb.AgentServiceClient
	stream     pb.AgentService_SessionClient
	heartbeats pb.AgentService_HeartbeatClient
	watchdog   *time.Timer
	// When each unacknowledged heartbeat was sent, by sequence number.
	sentAt map[uint64]time.Time
	// When the latest acknowledged heartbeat was sent, or at first Hello.
	leaseStart time.Time
	// The greatest age that leaseStart has reached. A shorter lease would have lapsed during this session.
	longestGap  time.Duration
	saidGoodbye bool
}

// runSession returns nil after an orderly shutdown, and otherwise the reason why the session ended.
func runSession(shutdown context.Context, w *worker, address string) error {
	conn, err := cluster.Dial(address)
	if err != nil {
		return err
	}
	defer conn.Close()
	// On a connection of their own, heartbeats never wait behind large messages.
	heartbeatConn, err := cluster.Dial(address)
	if err != nil {
		return err
	}
	defer heartbeatConn.Close()

	ctx, end := context.WithCancelCause(context.Background())
	defer end(nil)
	s := &session{
		worker:   w,
		service:  pb.NewAgentServiceClient(conn),
		watchdog: time.AfterFunc(welcomeTimeout, func() { end(errors.New("the coordinator is silent")) }),
		sentAt:   map[uint64]time.Time{},
	}
	defer s.watchdog.Stop()
	if err := s.open(ctx); err != nil {
		return err
	}
	if s.heartbeats, err = pb.NewAgentServiceClient(heartbeatConn).Heartbeat(ctx); err != nil {
		return err
	}
	return s.serve(ctx, end, shutdown.Done())
}

func (s *session) open(ctx context.Context) (err error) {
	if s.stream, err = s.service.Session(ctx); err != nil {
		return err
	}
	s.leaseStart = time.Now()
	s.stream.Send(&pb.SessionRequest{Message: &pb.SessionRequest_Hello{Hello: s.hello()}})
	response, err := s.stream.Recv()
	if err != nil {
		return err
	}
	if response.GetWelcome() == nil {
		return errors.New("the first message is not Welcome")
	}
	s.watchdog.Reset(silenceTimeout)
	return s.welcome(response.GetWelcome())
}

func (s *session) serve(ctx context.Context, end context.CancelCauseFunc, shutdown <-chan struct{}) error {
	responses := receive(ctx, end, s.stream.Recv)
	acknowledgements := receive(ctx, end, s.heartbeats.Recv)
	ticks := time.Tick(milliseconds(s.lastWelcome.HeartbeatIntervalMs))
	s.sendHeartbeat()
	for _, a := range s.attempts {
		s.sendReport(a)
	}

	draining := false
	for {
		select {
		case <-ticks:
			s.sendHeartbeat()
		case acknowledgement := <-acknowledgements:
			s.renewLeases(acknowledgement)
		case response := <-responses:
			if err := s.handle(ctx, response); err != nil {
				return err
			}
		case report := <-s.finished:
			if a, ok := s.attempts[report.FencingToken]; ok {
				a.report = report
				s.sendReport(a)
			}
		case <-shutdown:
			draining, shutdown = true, nil
			s.stream.Send(&pb.SessionRequest{Message: &pb.SessionRequest_Draining{Draining: &pb.Draining{}}})
		case <-ctx.Done():
			if s.saidGoodbye && context.Cause(ctx) == io.EOF {
				return nil
			}
			return context.Cause(ctx)
		}
		if draining && len(s.attempts) == 0 && !s.saidGoodbye {
			s.saidGoodbye = true
			s.stream.Send(&pb.SessionRequest{Message: &pb.SessionRequest_Goodbye{Goodbye: &pb.Goodbye{}}})
		}
	}
}

// receive passes a stream's messages to a channel, and its error to end.
func receive[T any](ctx context.Context, end context.CancelCauseFunc, recv func() (T, error)) <-chan T {
	messages := make(chan T)
	go func() {
		for {
			message, err := recv()
			if err != nil {
				end(err)
				return
			}
			select {
			case messages <- message:
			case <-ctx.Done():
				return
			}
		}
	}()
	return messages
}

func (s *session) handle(ctx context.Context, response *pb.SessionResponse) error {
	switch message := response.Message.(type) {
	case *pb.SessionResponse_Assignments:
		return s.start(message.Assignments.Assignments)
	case *pb.SessionResponse_Cancellations:
		s.stop(message.Cancellations.Lost, errLost)
		s.stop(message.Cancellations.Attempts, errCancelled)
	case *pb.SessionResponse_Evictions:
		s.stop(message.Evictions.Attempts, errEvicted)
	case *pb.SessionResponse_ReportsAcknowledged:
		maps.DeleteFunc(s.attempts, func(_ uint64, a *attempt) bool {
			return a.report.End != nil && slices.Contains(message.ReportsAcknowledged.Sequences, a.sequence)
		})
	case *pb.SessionResponse_TailLogs:
		go s.pushEmptyLog(ctx, message.TailLogs.TailId)
	}
	return nil
}

func (s *session) start(jobs []*pb.Assignment) error {
	for i, job := range jobs {
		if job.Spec == nil {
			previous := jobs[i-1]
			part := proto.CloneOf(previous.Part)
			part.Index, part.Item = job.Part.Index, job.Part.Item
			job.Spec, job.Inputs, job.Part = previous.Spec, previous.Inputs, part
		}
		if job.FencingToken <= s.highestToken || s.saidGoodbye {
			continue
		}
		if duration, ok := leaseDuration(job.Spec); ok && max(s.longestGap, time.Since(s.leaseStart)) >= duration {
			return errors.New("the lease of an assignment may have lapsed on its way")
		}
		s.highestToken = job.FencingToken
		a := startAttempt(job, s.leaseStart, s.finished)
		s.attempts[job.FencingToken] = a
		s.sendReport(a)
	}
	return nil
}

func (s *session) sendReport(a *attempt) {
	s.sequence++
	a.sequence = s.sequence
	reports := &pb.Reports{Sequence: a.sequence, Reports: []*pb.AttemptReport{a.report}}
	s.stream.Send(&pb.SessionRequest{Message: &pb.SessionRequest_Reports{Reports: reports}})
}

func (s *session) sendHeartbeat() {
	s.sequence++
	s.sentAt[s.sequence] = time.Now()
	s.heartbeats.Send(&pb.HeartbeatRequest{
		WorkerId:    s.id,
		Incarnation: s.incarnation,
		Sequence:    s.sequence,
		ClusterId:   s.lastWelcome.ClusterId,
	})
}

func (s *session) renewLeases(response *pb.HeartbeatResponse) {
	sentAt, ok := s.sentAt[response.Sequence]
	if !ok || compareBallots(response.Leader, s.highestBallot) < 0 {
		return
	}
	maps.DeleteFunc(s.sentAt, func(sequence uint64, _ time.Time) bool { return sequence <= response.Sequence })
	s.highestBallot = response.Leader
	s.longestGap = max(s.longestGap, time.Since(s.leaseStart))
	s.leaseStart = sentAt
	s.watchdog.Reset(silenceTimeout)
	for _, a := range s.attempts {
		if a.lease != nil {
			a.lease.renew(sentAt)
		}
	}
}

// pushEmptyLog answers a reader of an attempt's output, which this worker doesn't keep.
func (s *session) pushEmptyLog(ctx context.Context, tailID string) {
	stream, err := s.service.PushLogs(ctx)
	if err == nil {
		stream.Send(&pb.PushLogsRequest{TailId: tailID})
		_, err = stream.CloseAndRecv()
	}
	if err != nil {
		log.Printf("a request for output got no answer: %v", err)
	}
}
