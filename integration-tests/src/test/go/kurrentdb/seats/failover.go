package main

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/kurrent-io/KurrentDB-Client-Go/kurrentdb"
)

var temporary = []kurrentdb.ErrorCode{kurrentdb.ErrorUnavailable, kurrentdb.ErrorCodeDeadlineExceeded, kurrentdb.ErrorCodeNotLeader}

func retry(ctx context.Context, action func() error) error {
	for {
		err := action()
		var failure *kurrentdb.Error
		// An append fails with a bare EOF if its connection is lost while it sends.
		isTemporary := errors.As(err, &failure) && (slices.Contains(temporary, failure.Code()) || errors.Is(err, io.EOF))
		if !isTemporary || ctx.Err() != nil {
			return err
		}
		slog.Warn("calling the store again", "error", err)
		time.Sleep(500 * time.Millisecond)
	}
}
