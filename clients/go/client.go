// Package lockstep is a gRPC client of Lockstep. Pass a Client to a generated constructor, such as kmsv1.NewKmsServiceClient.
package lockstep

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// Client calls all nodes behind a name. It fails over, and its retried writes take effect once. Goroutines can share it.
type Client struct {
	options   Options
	transport *transport
	// It is nil if a certificate takes the place of tokens.
	tokens *tokenCache
}

// New returns a client, which connects at its first call.
func New(options Options) (*Client, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, err
	}
	transport, err := newTransport(options)
	if err != nil {
		return nil, err
	}

	client := &Client{options: options, transport: transport}
	if options.Credentials != nil {
		load := func(ctx context.Context) (string, error) {
			return options.Credentials.Token(ctx, options.Region, transport)
		}
		client.tokens = &tokenCache{load: load, ageMax: options.Refresh}
	}
	return client, nil
}

// Close closes the connections.
func (c *Client) Close() error { return c.transport.close() }

// Invoke makes a unary call. If its credentials are rejected, it is retried once with new ones.
func (c *Client) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	ctx, err := withInvocationID(ctx)
	if err != nil {
		return err
	}
	authenticated, renew, err := c.authenticate(ctx)
	if err != nil {
		return err
	}

	var attempts attemptCounter
	counted := append([]grpc.CallOption{grpc.PerRPCCredentials(&attempts)}, options...)
	err = c.transport.Invoke(authenticated, method, request, response, counted...)
	if status.Code(err) != codes.Unauthenticated || !renew() {
		return err
	}

	// An earlier attempt may have taken effect, and nodes recognize its retry only under the same access key.
	if attempts.Load() != 1 {
		return err
	}
	if authenticated, _, err = c.authenticate(ctx); err != nil {
		return err
	}
	return c.transport.Invoke(authenticated, method, request, response, options...)
}

// NewStream begins a streaming call. After an error that a call would retry, a stream of Lockstep's API resumes after its last message.
func (c *Client) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	if desc.ClientStreams || !desc.ServerStreams || !strings.HasPrefix(method, "/lockstep.") {
		return c.openStream(ctx, desc, method, options...)
	}
	return newResumedStream(ctx, c, desc, method, options)
}

// openStream makes one attempt. If its credentials are rejected, the next one gets new ones.
func (c *Client) openStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	ctx, err := withInvocationID(ctx)
	if err != nil {
		return nil, err
	}
	ctx, renew, err := c.authenticate(ctx)
	if err != nil {
		return nil, err
	}

	onFinish := grpc.OnFinish(func(err error) {
		if status.Code(err) == codes.Unauthenticated {
			renew()
		}
	})
	return c.transport.NewStream(ctx, desc, method, append([]grpc.CallOption{onFinish}, options...)...)
}

// authenticate adds the metadata of the current credentials. After their rejection, renew drops them, and reports whether a retry gets others.
func (c *Client) authenticate(ctx context.Context) (_ context.Context, renew func() bool, _ error) {
	if c.tokens == nil {
		if c.options.RoleARN != "" {
			ctx = metadata.AppendToOutgoingContext(ctx, "lockstep-role-arn", c.options.RoleARN)
		}
		used := c.transport.channel(reloadInterval)
		renew = func() bool { return c.transport.channel(0) != used }
		return metadata.AppendToOutgoingContext(ctx, "lockstep-region", c.options.Region), renew, nil
	}

	token, err := c.tokens.get(ctx)
	if err != nil {
		return nil, nil, err
	}
	renew = func() bool { return c.tokens.reject(token) }
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token), renew, nil
}

func withInvocationID(ctx context.Context) (context.Context, error) {
	var id [16]byte
	if _, err := rand.Read(id[:]); err != nil {
		return nil, err
	}
	return metadata.AppendToOutgoingContext(ctx, "amz-sdk-invocation-id", hex.EncodeToString(id[:])), nil
}

// attemptCounter poses as credentials, because gRPC asks those once for each attempt of a call.
type attemptCounter struct{ atomic.Int32 }

func (a *attemptCounter) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	a.Add(1)
	return nil, nil
}

func (*attemptCounter) RequireTransportSecurity() bool { return false }
