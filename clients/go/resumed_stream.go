package lockstep

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// resumeFields maps the field of a response that says how far the stream is to the field of a request that resumes there.
var resumeFields = map[protoreflect.Name]protoreflect.Name{"position": "from_position", "version": "version"}

// resumedStream opens a failed stream again after its last message. gRPC itself cannot retry after the first one.
type resumedStream struct {
	ctx     context.Context
	cancel  context.CancelFunc
	client  *Client
	desc    *grpc.StreamDesc
	method  string
	options []grpc.CallOption
	// The caller's grpc.OnFinish callbacks. They run once, and not for each attempt.
	onFinish []func(error)
	finished sync.Once

	current atomic.Pointer[grpc.ClientStream]
	// It is nil if the caller has its own codec. Such a stream is not resumed.
	request proto.Message
	retries streamRetries
	// The error that has ended the stream.
	err error
}

func newResumedStream(ctx context.Context, client *Client, desc *grpc.StreamDesc, method string, options []grpc.CallOption) (grpc.ClientStream, error) {
	s := &resumedStream{client: client, desc: desc, method: method}
	for _, option := range options {
		if callback, ok := option.(grpc.OnFinishCallOption); ok {
			s.onFinish = append(s.onFinish, callback.OnFinish)
		} else {
			s.options = append(s.options, option)
		}
	}
	s.ctx, s.cancel = context.WithCancel(ctx)
	context.AfterFunc(s.ctx, func() { s.finish(s.contextError()) })

	if err := s.open(); err != nil {
		s.finish(err)
		return nil, err
	}
	return s, nil
}

func (s *resumedStream) Context() context.Context     { return s.ctx }
func (s *resumedStream) Header() (metadata.MD, error) { return s.attempt().Header() }
func (s *resumedStream) Trailer() metadata.MD         { return s.attempt().Trailer() }
func (s *resumedStream) CloseSend() error             { return s.attempt().CloseSend() }

func (s *resumedStream) SendMsg(message any) error {
	if request, ok := message.(proto.Message); ok {
		s.request = request.ProtoReflect().New().Interface()
		proto.Merge(s.request, request)
	}
	err := s.attempt().SendMsg(message)
	if err != nil {
		s.finish(err)
	}
	return err
}

func (s *resumedStream) RecvMsg(message any) error {
	response, isProto := message.(proto.Message)
	isResumable := isProto && s.request != nil
	for s.err == nil {
		s.err = s.attempt().RecvMsg(message)
		if s.err == nil {
			if isResumable {
				s.advance(response.ProtoReflect())
			}
			return nil
		}
		if isResumable {
			s.err = s.resume(s.err)
		}
	}
	s.finish(s.err)
	return s.err
}

func (s *resumedStream) attempt() grpc.ClientStream { return *s.current.Load() }

func (s *resumedStream) advance(response protoreflect.Message) {
	s.retries = streamRetries{}
	request := s.request.ProtoReflect()
	for name, nameInRequest := range resumeFields {
		if field := response.Descriptor().Fields().ByName(name); field != nil {
			request.Set(request.Descriptor().Fields().ByName(nameInRequest), response.Get(field))
		}
	}
}

// resume replaces the failed attempt, or returns the error that ends the stream.
func (s *resumedStream) resume(cause error) error {
	if err := s.pause(cause, s.Trailer()); err != nil {
		return err
	}
	if err := s.open(); err != nil {
		return err
	}
	if err := s.attempt().SendMsg(s.request); err != nil {
		return err
	}
	return s.CloseSend()
}

func (s *resumedStream) open() error {
	for {
		opened, cause := s.client.openStream(s.ctx, s.desc, s.method, s.options...)
		if cause == nil {
			s.current.Store(&opened)
			return nil
		}
		// Waiting does not cure an untrusted certificate.
		if s.client.transport.channel(reloadInterval).handshakes.failure() != nil {
			return cause
		}
		if err := s.pause(cause, nil); err != nil {
			return err
		}
	}
}

// pause waits for the next attempt, or returns the error that ends the stream.
func (s *resumedStream) pause(cause error, trailers metadata.MD) error {
	pause, mayRetry := s.retries.pauseAfter(cause, trailers)
	if !mayRetry {
		return cause
	}
	select {
	case <-time.After(pause):
		return nil
	case <-s.ctx.Done():
		return s.contextError()
	}
}

func (s *resumedStream) contextError() error {
	return typed(status.FromContextError(s.ctx.Err()).Err(), nil)
}

func (s *resumedStream) finish(err error) {
	if err == io.EOF {
		err = nil
	}
	s.finished.Do(func() {
		s.cancel()
		for _, callback := range s.onFinish {
			callback(err)
		}
	})
}
