// Package ridgeline calls a Ridgeline cluster, and carries on when a node fails. Copy this file into your project.
package ridgeline

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"time"

	pb "example.com/seats/target/ridgelinev1"
	"github.com/google/uuid"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// A lost connection can also show as Canceled, Unknown or Internal. Aborted tells a member to join again.
var temporary = []codes.Code{codes.Unavailable, codes.DeadlineExceeded, codes.ResourceExhausted, codes.Aborted, codes.Canceled, codes.Unknown, codes.Internal}

// Connect returns a connection to all nodes of a cluster. The options must include transport credentials.
func Connect(target, serviceConfig string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	pings := grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second})
	options = append(options, pings, grpc.WithDefaultServiceConfig(serviceConfig), grpc.WithBackoffMaxDelay(2*time.Second))
	return grpc.NewClient(target, append(options, grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)))...)
}

// Append appends a transaction once. It gives the events their ids, so you can pass the request again after an error.
func Append(ctx context.Context, conn *grpc.ClientConn, request *pb.AppendRequest, options ...grpc.CallOption) error {
	for _, event := range request.Events {
		if id := uuid.New(); len(event.Id) == 0 {
			event.Id = id[:]
		}
	}
	return Retry(ctx, func(ctx context.Context) error {
		_, err := pb.NewEventStoreClient(conn).Append(ctx, request, options...)
		return err
	})
}

// Execute appends the events that decide derives from a stream. If another writer comes first, it decides again.
func Execute(ctx context.Context, conn *grpc.ClientConn, stream string, decide func([]*pb.RecordedEvent) ([]*pb.NewEvent, error)) error {
	var history []*pb.RecordedEvent
	err := Retry(ctx, func(ctx context.Context) error {
		history = nil
		call, err := pb.NewEventStoreClient(conn).ReadStream(ctx, &pb.ReadStreamRequest{Stream: stream})
		for err == nil {
			var response *pb.ReadResponse
			response, err = call.Recv()
			history = append(history, response.GetEvents()...)
		}
		return err
	})
	if err != io.EOF {
		return err
	}
	events, err := decide(history)
	if err != nil || len(events) == 0 {
		return err
	}
	expected := &pb.StreamCondition{Stream: stream, Expect: &pb.StreamCondition_Empty_{}}
	if len(history) > 0 {
		expected.Expect = &pb.StreamCondition_ExactVersion{ExactVersion: history[len(history)-1].Version}
	}
	conditions := []*pb.AppendCondition{{Kind: &pb.AppendCondition_Stream{Stream: expected}}}
	var trailer metadata.MD
	err = Append(ctx, conn, &pb.AppendRequest{Events: events, Conditions: conditions}, grpc.Trailer(&trailer))
	if slices.Contains(trailer.Get("ridgeline-error"), "VERSION_CONFLICT") {
		return Execute(ctx, conn, stream, decide)
	}
	return err
}

// Subscribe follows the events after a checkpoint ("" for all). handle gets some events or none, and the checkpoint after them.
func Subscribe(ctx context.Context, conn *grpc.ClientConn, filter *pb.Filter, checkpoint string, handle func([]*pb.RecordedEvent, string) error) error {
	return Retry(ctx, func(ctx context.Context) error {
		all := &pb.SubscribeRequest_All{All: &pb.SubscribeRequest_AllSource{Start: &pb.OrderStart{OpaqueCheckpoint: checkpoint}}}
		call, err := pb.NewEventStoreClient(conn).Subscribe(ctx, &pb.SubscribeRequest{Source: all, Filter: filter})
		if err != nil {
			return err
		}
		for {
			frame, err := call.Recv()
			if err != nil {
				return err
			} else if frame.Frame == nil {
				return status.Error(codes.Unimplemented, "unknown kind of frame: generate the stubs again")
			} else if err := handle(frame.GetEvents().GetEvents(), frame.OpaqueCheckpoint); err != nil {
				return err
			}
			checkpoint = frame.OpaqueCheckpoint
		}
	})
}

// Consume handles events as a member of a group, each at least once. If handle fails, the group retries the event.
func Consume(ctx context.Context, conn *grpc.ClientConn, join *pb.ConsumeRequest_Join, handle func(*pb.RecordedEvent) error) error {
	return Retry(ctx, func(ctx context.Context) error {
		call, err := pb.NewConsumerGroupsClient(conn).Consume(ctx)
		if err != nil {
			return err
		}
		acks := make(chan *pb.ConsumeRequest, join.Batches+1)
		go func(request *pb.ConsumeRequest) {
			for call.Send(request) == nil {
				select {
				case request = <-acks:
				case <-time.After(time.Second):
					request = &pb.ConsumeRequest{} // a heartbeat
				}
			}
		}(&pb.ConsumeRequest{Message: &pb.ConsumeRequest_Join_{Join: join}})
		for {
			response, err := call.Recv()
			if err != nil {
				return err
			} else if joined := response.GetJoined(); joined != nil {
				join.PreviousSession, join.GroupId = joined.Session, joined.GroupId
			} else if batch := response.GetBatch(); batch != nil {
				acks <- &pb.ConsumeRequest{Message: &pb.ConsumeRequest_Ack_{Ack: handleBatch(batch, handle)}}
			}
		}
	})
}

func handleBatch(batch *pb.ConsumeResponse_Batch, handle func(*pb.RecordedEvent) error) *pb.ConsumeRequest_Ack {
	for i, event := range batch.Events {
		if err := handle(event); err != nil {
			message := string([]rune(err.Error())) // valid UTF-8
			return &pb.ConsumeRequest_Ack{Batch: batch.Id, Generation: batch.Generation, Handled: uint32(i), Error: &message}
		}
	}
	return &pb.ConsumeRequest_Ack{Batch: batch.Id, Generation: batch.Generation, Handled: uint32(len(batch.Events))}
}

// Retry repeats a call after temporary errors, until ctx ends. gRPC makes only five attempts, and none once a response has begun.
func Retry(ctx context.Context, attempt func(context.Context) error) error {
	for {
		attemptCtx, cancel := context.WithCancel(ctx)
		err := attempt(attemptCtx)
		cancel()
		if failure, isGRPC := status.FromError(err); !isGRPC || !slices.Contains(temporary, failure.Code()) || ctx.Err() != nil {
			return err
		}
		slog.Warn("calling Ridgeline again", "error", err)
		time.Sleep(500 * time.Millisecond)
	}
}
