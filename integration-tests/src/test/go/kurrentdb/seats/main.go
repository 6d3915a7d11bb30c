// Sells seats for ClientFailoverIT like examples/go, but with KurrentDB's client and the wrapper of the manual.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/kurrent-io/KurrentDB-Client-Go/kurrentdb"
)

const stream = "kurrentdb-go"

func main() {
	settings, err := kurrentdb.ParseConnectionString(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	settings.Logger = kurrentdb.NoopLogging()
	client, err := kurrentdb.NewClient(settings)
	if err != nil {
		log.Fatal(err)
	}
	go runDesk(client, "a")
	go runDesk(client, "b")
	log.Fatal(follow(context.Background(), client))
}

func runDesk(client *kurrentdb.Client, name string) {
	for number := 0; ; {
		err := sell(client, fmt.Sprint(name, number))
		if err == nil {
			number++
			time.Sleep(200 * time.Millisecond)
		} else if !hasCode(err, kurrentdb.ErrorCodeWrongExpectedVersion) {
			log.Fatal(err)
		}
	}
}

func sell(client *kurrentdb.Client, order string) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var last *kurrentdb.ResolvedEvent
	err := retry(ctx, func() error {
		read, err := client.ReadStream(ctx, stream, kurrentdb.ReadStreamOptions{Direction: kurrentdb.Backwards, From: kurrentdb.End{}}, 1)
		if err != nil {
			return err
		}
		defer read.Close()
		last, err = read.Recv()
		return err
	})
	seat, options := uint64(0), kurrentdb.AppendToStreamOptions{StreamState: kurrentdb.NoStream{}}
	if err == nil {
		seat, options.StreamState = last.Event.EventNumber+1, kurrentdb.Revision(last.Event.EventNumber)
	} else if !hasCode(err, kurrentdb.ErrorCodeResourceNotFound) {
		return err
	}
	event := kurrentdb.EventData{
		EventID: uuid.New(), EventType: "SeatSold", ContentType: kurrentdb.ContentTypeJson, Data: fmt.Appendf(nil, "%q", order),
	}
	err = retry(ctx, func() error {
		_, err := client.AppendToStream(ctx, stream, options, event)
		return err
	})
	if err == nil {
		fmt.Println("sold", order, seat)
	}
	return err
}

func follow(ctx context.Context, client *kurrentdb.Client) error {
	options := kurrentdb.SubscribeToStreamOptions{From: kurrentdb.Start{}}
	return retry(ctx, func() error {
		subscription, err := client.SubscribeToStream(ctx, stream, options)
		if err != nil {
			return err
		}
		defer subscription.Close()
		for {
			if message := subscription.Recv(); message.SubscriptionDropped != nil {
				return message.SubscriptionDropped.Error
			} else if message.EventAppeared != nil {
				event := message.EventAppeared.Event
				fmt.Println("subscription", strings.Trim(string(event.Data), `"`), event.EventNumber)
				options.From = kurrentdb.Revision(event.EventNumber)
			}
		}
	})
}

func hasCode(err error, code kurrentdb.ErrorCode) bool {
	var failure *kurrentdb.Error
	return errors.As(err, &failure) && failure.Code() == code
}
