// Two desks sell numbered seats, while a subscription and a member of a group print the sales.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"example.com/seats/ridgeline"
	pb "example.com/seats/target/ridgelinev1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
)

const stream = "seats-go"

var nextVersion uint64

func main() {
	conn, err := connect(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	join := &pb.ConsumeRequest_Join{Group: stream, Create: &pb.CreateGroupRequest{Definition: &pb.GroupDefinition{Stream: stream}}}
	filter := &pb.Filter{StreamPrefixes: []string{stream}}
	go func() { log.Fatal(ridgeline.Consume(ctx, conn, join, onGroupEvent)) }()
	go func() { log.Fatal(ridgeline.Subscribe(ctx, conn, filter, "", onEvents)) }()
	go runDesk(conn, "a")
	runDesk(conn, "b")
}

func connect(target string) (*grpc.ClientConn, error) {
	serviceConfig, err := os.ReadFile("../../api/grpc-service-config.json")
	if err != nil {
		return nil, err
	}
	options := []grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials())}
	// Unlike gRPC for other languages, that for Go has no resolver for a list of addresses.
	if list, isList := strings.CutPrefix(target, "ipv4:"); isList {
		var state resolver.State
		for _, address := range strings.Split(list, ",") {
			state.Addresses = append(state.Addresses, resolver.Address{Addr: address})
		}
		nodes := manual.NewBuilderWithScheme("nodes")
		nodes.InitialState(state)
		target, options = "nodes:///ridgeline", append(options, grpc.WithResolvers(nodes))
	}
	return ridgeline.Connect(target, string(serviceConfig), options...)
}

func runDesk(conn *grpc.ClientConn, name string) {
	for number := 0; ; number++ {
		sell(conn, fmt.Sprint(name, number))
		time.Sleep(200 * time.Millisecond)
	}
}

func sell(conn *grpc.ClientConn, order string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var seat int
	err := ridgeline.Execute(ctx, conn, stream, func(history []*pb.RecordedEvent) ([]*pb.NewEvent, error) {
		seat = len(history)
		data, err := json.Marshal(order)
		return []*pb.NewEvent{{Stream: stream, Type: "SeatSold", Data: data}}, err
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("sold", order, seat)
}

func onEvents(events []*pb.RecordedEvent, checkpoint string) error {
	// A real program stores the checkpoint together with its results, and passes it to Subscribe when it starts.
	for _, event := range events {
		report("subscription", event)
	}
	return nil
}

func onGroupEvent(event *pb.RecordedEvent) error {
	if event.Type != "SeatSold" {
		return fmt.Errorf("unknown type %s", event.Type)
	}
	// A group can deliver an event again. A real program stores this version together with its results.
	if event.Version < nextVersion {
		report("repeat", event)
		return nil
	}
	report("group", event)
	nextVersion = event.Version + 1
	return nil
}

func report(source string, event *pb.RecordedEvent) {
	fmt.Println(source, strings.Trim(string(event.Data), `"`), event.Version)
}
