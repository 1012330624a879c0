// Package lockstep is a gRPC client of Lockstep. Pass a Client to a generated constructor, such as kmsv1.NewKmsServiceClient.
package lockstep

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	_ "embed"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	_ "google.golang.org/grpc/health" // for the health checks of the service config
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
)

//go:embed service_config.json
var serviceConfig string

// Options are the settings of a Client. Empty ones come from AWS_ENDPOINT_URL, AWS_REGION, AWS_CA_BUNDLE and the variables of credentials.
type Options struct {
	Endpoint, Region, CAFile string
	Credentials              Credentials
	// Certificate takes the place of Credentials. RoleARN is needed if several roles accept it.
	Certificate *tls.Certificate
	RoleARN     string
	// Refresh is the time after which a token is replaced. The default is five minutes.
	Refresh time.Duration
}

// Client calls all nodes behind a name. It fails over, and its retried writes take effect once. Goroutines can share it.
type Client struct {
	conn    *grpc.ClientConn
	options Options
	// It holds the one token, so that a call can stop waiting for a refresh.
	token chan token
}

type token struct {
	value string
	at    time.Time
}

// New returns a client, which connects at its first call.
func New(options Options) (*Client, error) {
	var err error
	if options.Region = first(options.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")); options.Region == "" {
		return nil, errors.New("lockstep: no Region: set AWS_REGION")
	}
	if options.Credentials == nil && options.Certificate == nil {
		if options.Credentials, err = ofEnvironment(); err != nil {
			return nil, err
		}
	}
	if options.Refresh == 0 {
		options.Refresh = 5 * time.Minute
	}
	client := &Client{options: options, token: make(chan token, 1)}
	client.token <- token{}
	if client.conn, err = connect(options); err != nil {
		return nil, err
	}
	return client, nil
}

func connect(options Options) (*grpc.ClientConn, error) {
	// Pings find a node that is frozen or cut off.
	pings := grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second})
	config := grpc.WithDefaultServiceConfig(serviceConfig)
	endpoint, err := url.Parse(first(options.Endpoint, os.Getenv("AWS_ENDPOINT_URL")))
	if err == nil && endpoint.Scheme == "http" && slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, endpoint.Hostname()) {
		return grpc.NewClient(endpoint.Host, pings, config, grpc.WithNoProxy(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	}
	if err != nil || endpoint.Scheme != "https" {
		return nil, errors.New("lockstep: the endpoint (AWS_ENDPOINT_URL) must be https://HOST:PORT, or http:// on this machine")
	}
	secure := &tls.Config{}
	if options.Certificate != nil {
		secure.Certificates = []tls.Certificate{*options.Certificate}
	}
	if file := first(options.CAFile, os.Getenv("AWS_CA_BUNDLE")); file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if secure.RootCAs = x509.NewCertPool(); !secure.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("lockstep: %s has no certificate in PEM", file)
		}
	}
	return grpc.NewClient(endpoint.Host, pings, config, grpc.WithDisableServiceConfig(), grpc.WithTransportCredentials(credentials.NewTLS(secure)))
}

// Close closes the connections.
func (c *Client) Close() error { return c.conn.Close() }

// Invoke makes a unary call.
func (c *Client) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	ctx, err := c.withMetadata(ctx)
	if err != nil {
		return err
	}
	return anonymous{c.conn}.Invoke(ctx, method, request, response, options...)
}

// NewStream begins a streaming call.
func (c *Client) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	ctx, err := c.withMetadata(ctx)
	if err != nil {
		return nil, err
	}
	opened, err := c.conn.NewStream(ctx, desc, method, options...)
	if err != nil {
		return nil, typed(err, nil)
	}
	return stream{opened}, nil
}

func (c *Client) withMetadata(ctx context.Context) (context.Context, error) {
	var id [16]byte
	if _, err := rand.Read(id[:]); err != nil {
		return nil, err
	}
	ctx = metadata.AppendToOutgoingContext(ctx, "amz-sdk-invocation-id", hex.EncodeToString(id[:]))
	if c.options.Credentials == nil {
		if c.options.RoleARN != "" {
			ctx = metadata.AppendToOutgoingContext(ctx, "lockstep-role-arn", c.options.RoleARN)
		}
		return metadata.AppendToOutgoingContext(ctx, "lockstep-region", c.options.Region), nil
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case current := <-c.token:
		defer func() { c.token <- current }()
		if time.Since(current.at).Abs() >= c.options.Refresh {
			value, err := c.options.Credentials.Token(ctx, c.options.Region, anonymous{c.conn})
			if err != nil {
				return nil, err
			}
			// Round keeps only the wall clock, which also counts the time in which the machine sleeps.
			current = token{value, time.Now().Round(0)}
		}
		return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+current.value), nil
	}
}

// anonymous adds no credentials, and returns typed errors.
type anonymous struct{ *grpc.ClientConn }

func (a anonymous) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	var trailers metadata.MD
	err := a.ClientConn.Invoke(ctx, method, request, response, append(slices.Clip(options), grpc.Trailer(&trailers))...)
	return typed(err, trailers)
}

type stream struct{ grpc.ClientStream }

func (s stream) RecvMsg(message any) error {
	if err := s.ClientStream.RecvMsg(message); err != nil {
		return typed(err, s.Trailer())
	}
	return nil
}
