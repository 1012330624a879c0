package lockstep

import (
	"math/rand"
	"strconv"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// streamRetries is the retry policy of calls, for the failures of a stream since its last message.
type streamRetries struct {
	failingSince time.Time
	ceiling      time.Duration
	wasRejected  bool
}

// pauseAfter returns the pause before the next attempt. It is random, because all streams of a node fail at the same moment.
func (r *streamRetries) pauseAfter(err error, trailers metadata.MD) (pause time.Duration, mayRetry bool) {
	if !r.isRetryable(err) {
		return 0, false
	}
	if pushback := trailers.Get("grpc-retry-pushback-ms"); len(pushback) > 0 {
		// A negative pushback marks an exceeded quota or size.
		millis, err := strconv.ParseUint(pushback[0], 10, 32)
		if err != nil {
			return 0, false
		}
		pause = time.Duration(millis) * time.Millisecond
	}

	if r.failingSince.IsZero() {
		r.failingSince = time.Now()
	}
	r.ceiling = min(max(2*r.ceiling, backoffMin), backoffMax)
	pause += time.Duration(rand.Int63n(int64(r.ceiling)))
	return pause, time.Since(r.failingSince)+pause < streamRetryTimeout
}

func (r *streamRetries) isRetryable(err error) bool {
	// The end of the stream has no status, and neither has a failed credential_process.
	failure, hasStatus := status.FromError(err)
	switch failure.Code() {
	case codes.Unavailable, codes.ResourceExhausted, codes.Unknown, codes.Internal:
		return hasStatus
	case codes.Unauthenticated:
		// The stream may have outlasted its credentials, so new ones get one chance.
		isFirst := !r.wasRejected
		r.wasRejected = true
		return isFirst
	}
	return false
}
