// Makes the calls of ClientErrorsIT with the Go client of KurrentDB. ClientCall describes the input and the output.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/kurrent-io/KurrentDB-Client-Go/kurrentdb"
)

type call struct {
	Number, Expected, DeadlineMillis         int64
	After                                    uint64
	URL, Operation, Type, Data, Regex, Group string
	Streams                                  []string
	IDs                                      []uuid.UUID
}

var codeNames = map[kurrentdb.ErrorCode]string{
	kurrentdb.ErrorCodeUnknown:                       "Unknown",
	kurrentdb.ErrorCodeNotLeader:                     "NotLeader",
	kurrentdb.ErrorCodeUnsupportedFeature:            "UnsupportedFeature",
	kurrentdb.ErrorCodeDeadlineExceeded:              "DeadlineExceeded",
	kurrentdb.ErrorCodeUnauthenticated:               "Unauthenticated",
	kurrentdb.ErrorCodeResourceNotFound:              "ResourceNotFound",
	kurrentdb.ErrorCodeResourceAlreadyExists:         "ResourceAlreadyExists",
	kurrentdb.ErrorCodeConnectionClosed:              "ConnectionClosed",
	kurrentdb.ErrorCodeWrongExpectedVersion:          "WrongExpectedVersion",
	kurrentdb.ErrorCodeStreamRevisionConflict:        "StreamRevisionConflict",
	kurrentdb.ErrorCodeStreamTombstoned:              "StreamTombstoned",
	kurrentdb.ErrorCodeAppendRecordSizeExceeded:      "AppendRecordSizeExceeded",
	kurrentdb.ErrorCodeAppendTransactionSizeExceeded: "AppendTransactionSizeExceeded",
	kurrentdb.ErrorCodeAccessDenied:                  "AccessDenied",
	kurrentdb.ErrorCodeStreamDeleted:                 "StreamDeleted",
	kurrentdb.ErrorAborted:                           "Aborted",
	kurrentdb.ErrorUnavailable:                       "Unavailable",
}

var (
	lock    sync.Mutex
	clients = map[string]*kurrentdb.Client{}
)

func (c call) answer(outcome, message string) {
	lock.Lock()
	defer lock.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(map[string]any{"number": c.Number, "outcome": outcome, "message": message}); err != nil {
		log.Fatal(err)
	}
}

func describe(err error) string {
	var known *kurrentdb.Error
	if errors.Is(err, io.EOF) {
		return "EOF"
	} else if !errors.As(err, &known) {
		return fmt.Sprintf("%T", err)
	}
	name, isNamed := codeNames[known.Code()]
	if !isNamed {
		name = fmt.Sprint("code ", known.Code())
	}
	switch detail := known.Err().(type) {
	case *kurrentdb.StreamRevisionConflictError:
		return fmt.Sprintf("%s Stream=%s Expected=%v Actual=%v", name, detail.Stream, detail.ExpectedRevision, detail.ActualRevision)
	case *kurrentdb.StreamTombstoneError:
		return fmt.Sprintf("%s Stream=%s", name, detail.Stream)
	case *kurrentdb.AppendRecordSizeExceededError:
		return fmt.Sprintf("%s Stream=%s RecordId=%s Size=%d MaxSize=%d", name, detail.Stream, detail.RecordId, detail.Size, detail.MaxSize)
	case *kurrentdb.AppendTransactionSizeExceededError:
		return fmt.Sprintf("%s Size=%d MaxSize=%d", name, detail.Size, detail.MaxSize)
	}
	return name
}

func connect(url string) (*kurrentdb.Client, error) {
	lock.Lock()
	defer lock.Unlock()
	if client, exists := clients[url]; exists {
		return client, nil
	}
	configuration, err := kurrentdb.ParseConnectionString(url)
	if err != nil {
		return nil, err
	}
	configuration.Logger = kurrentdb.NoopLogging()
	client, err := kurrentdb.NewClient(configuration)
	if err == nil {
		clients[url] = client
	}
	return client, err
}

func (c call) state() kurrentdb.StreamState {
	switch c.Expected {
	case -1:
		return kurrentdb.NoStream{}
	case -2:
		return kurrentdb.Any{}
	case -4:
		return kurrentdb.StreamExists{}
	}
	return kurrentdb.Revision(uint64(c.Expected))
}

func (c call) events() (events []kurrentdb.EventData) {
	for _, id := range c.IDs {
		events = append(events, kurrentdb.EventData{EventID: id, EventType: c.Type, ContentType: kurrentdb.ContentTypeJson, Data: []byte(c.Data)})
	}
	return events
}

func (c call) requests() (requests []kurrentdb.AppendStreamRequest) {
	for _, stream := range c.Streams {
		requests = append(requests, kurrentdb.AppendStreamRequest{StreamName: stream, Events: slices.Values(c.events()), ExpectedStreamState: c.state()})
	}
	return requests
}

func readToEnd(read *kurrentdb.ReadStream, err error) error {
	for err == nil {
		if _, err = read.Recv(); errors.Is(err, io.EOF) {
			return nil
		}
	}
	return err
}

func (c call) follow(subscription *kurrentdb.Subscription, err error) error {
	for err == nil {
		if next := subscription.Recv(); next.SubscriptionDropped != nil {
			return next.SubscriptionDropped.Error
		} else if next.EventAppeared != nil {
			c.answer("event", "")
		}
	}
	return err
}

func (c call) consume(subscription *kurrentdb.PersistentSubscription, err error) error {
	for err == nil {
		if next := subscription.Recv(); next.SubscriptionDropped != nil {
			return next.SubscriptionDropped.Error
		} else if next.EventAppeared != nil {
			c.answer("event", "")
		}
	}
	return err
}

func (c call) make() error {
	client, err := connect(c.URL)
	if err != nil {
		return err
	}
	ctx := context.Background()
	stream := c.Streams[0]
	switch c.Operation {
	case "append":
		_, err = client.AppendToStream(ctx, stream, kurrentdb.AppendToStreamOptions{StreamState: c.state()}, c.events()...)
	case "multi-append":
		_, err = client.MultiStreamAppend(ctx, slices.Values(c.requests()))
	case "read":
		err = readToEnd(client.ReadStream(ctx, stream, kurrentdb.ReadStreamOptions{}, 100))
	case "delete":
		deadline := time.Duration(c.DeadlineMillis) * time.Millisecond
		_, err = client.DeleteStream(ctx, stream, kurrentdb.DeleteStreamOptions{StreamState: c.state(), Deadline: &deadline})
	case "tombstone":
		_, err = client.TombstoneStream(ctx, stream, kurrentdb.TombstoneStreamOptions{StreamState: c.state()})
	case "subscribe":
		err = c.follow(client.SubscribeToStream(ctx, stream, kurrentdb.SubscribeToStreamOptions{From: kurrentdb.Revision(c.After)}))
	case "subscribe-to-all":
		filter := kurrentdb.SubscriptionFilter{Type: kurrentdb.EventFilterType, Regex: c.Regex}
		err = c.follow(client.SubscribeToAll(ctx, kurrentdb.SubscribeToAllOptions{Filter: &filter}))
	case "create-group":
		err = client.CreatePersistentSubscription(ctx, stream, c.Group, kurrentdb.PersistentStreamSubscriptionOptions{})
	case "delete-group":
		err = client.DeletePersistentSubscription(ctx, stream, c.Group, kurrentdb.DeletePersistentSubscriptionOptions{})
	case "consume":
		err = c.consume(client.SubscribeToPersistentSubscription(ctx, stream, c.Group, kurrentdb.SubscribeToPersistentSubscriptionOptions{}))
	case "create-projection":
		err = kurrentdb.NewProjectionClientFromExistingClient(client).Create(ctx, "projection", "fromAll()", kurrentdb.CreateProjectionOptions{})
	default:
		err = fmt.Errorf("unknown operation %s", c.Operation)
	}
	return err
}

func (c call) serve() {
	if err := c.make(); err != nil {
		c.answer(describe(err), err.Error())
	} else {
		c.answer("ok", "")
	}
}

func main() {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var next call
		if err := input.Decode(&next); err != nil {
			log.Fatal(err)
		}
		go next.serve()
	}
}
