// The agent of the Go package. README.md has the protocol.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	lockstep "lockstep-kms-client"
	kmsv1 "lockstep-kms-client/lockstep/kms/v1"
	ssmv1 "lockstep-kms-client/lockstep/ssm/v1"
	stsv1 "lockstep-kms-client/lockstep/sts/v1"
	watchv1 "lockstep-kms-client/watch/v1"
)

type command struct {
	Op, Name, Value, Path string

	CertificateFile string  `json:"certificate_file"`
	KeyFile         string  `json:"key_file"`
	IfMatch         *string `json:"if_match"`
	KeyID           *string `json:"key_id"`
	PageSize        *int32  `json:"page_size"`
}

type reply map[string]any

var client *lockstep.Client
var stream watchv1.WatchService_WatchClient

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		result, err := run(context.Background(), lines.Bytes())
		if err != nil {
			result = reply{"error": describe(err)}
		}
		if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
			panic(err)
		}
	}
}

func describe(err error) reply {
	var failure *lockstep.Error
	if errors.As(err, &failure) {
		return reply{"status": int(status.Code(err)), "code": failure.Code, "message": err.Error()}
	}
	return reply{"message": err.Error()}
}

func run(ctx context.Context, line []byte) (reply, error) {
	var c command
	if err := json.Unmarshal(line, &c); err != nil {
		return nil, err
	}
	if c.Op != "connect" && client == nil {
		return nil, errors.New("not connected")
	}

	switch c.Op {
	case "connect":
		return reply{}, connect(c)
	case "whoami":
		response, err := stsv1.NewStsServiceClient(client).GetCallerIdentity(ctx, &stsv1.GetCallerIdentityRequest{})
		return reply{"arn": response.GetArn()}, err
	case "get":
		response, err := ssmv1.NewSsmServiceClient(client).GetParameter(ctx, &ssmv1.GetParameterRequest{Name: &c.Name})
		return reply{"value": response.GetParameter().GetValue()}, err
	case "put":
		return put(ctx, c)
	case "parameters":
		return parameters(ctx, c)
	case "aliases":
		return aliases(ctx, c)
	case "watch":
		return reply{}, watch(ctx, c)
	case "changes":
		return changes()
	}
	return nil, fmt.Errorf("unknown op %s", c.Op)
}

func connect(c command) (err error) {
	if client != nil {
		client.Close()
	}
	client, err = lockstep.New(lockstep.Options{CertificateFile: c.CertificateFile, KeyFile: c.KeyFile})
	return err
}

func put(ctx context.Context, c command) (reply, error) {
	ssm := ssmv1.NewSsmServiceClient(client)
	if c.IfMatch != nil {
		ssm = ssmv1.NewSsmServiceClient(client.IfMatch(*c.IfMatch))
	}
	response, err := ssm.PutParameter(ctx, &ssmv1.PutParameterRequest{
		Name:      &c.Name,
		Value:     &c.Value,
		Type:      ssmv1.ParameterType_PARAMETER_TYPE_STRING.Enum(),
		Overwrite: proto.Bool(true),
	})
	return reply{"version": response.GetVersion()}, err
}

func parameters(ctx context.Context, c command) (_ reply, failure error) {
	request := &ssmv1.GetParametersByPathRequest{Path: &c.Path, MaxResults: c.PageSize}
	pages := lockstep.Pages(ctx, ssmv1.NewSsmServiceClient(client).GetParametersByPath, request)

	names := []string{}
	pages(func(page *ssmv1.GetParametersByPathResponse, err error) bool {
		for _, parameter := range page.GetParameters() {
			names = append(names, parameter.GetName())
		}
		failure = err
		return true
	})
	return reply{"names": names}, failure
}

func aliases(ctx context.Context, c command) (_ reply, failure error) {
	request := &kmsv1.ListAliasesRequest{KeyId: c.KeyID, Limit: c.PageSize}
	pages := lockstep.Pages(ctx, kmsv1.NewKmsServiceClient(client).ListAliases, request)

	names := []string{}
	pages(func(page *kmsv1.ListAliasesResponse, err error) bool {
		for _, alias := range page.GetAliases() {
			names = append(names, alias.GetAliasName())
		}
		failure = err
		return true
	})
	return reply{"names": names}, failure
}

func watch(ctx context.Context, c command) (err error) {
	stream, err = watchv1.NewWatchServiceClient(client).Watch(ctx, &watchv1.WatchRequest{Path: &c.Path})
	if err == nil {
		_, err = stream.Recv()
	}
	return err
}

func changes() (reply, error) {
	var names []string
	for len(names) == 0 {
		message, err := stream.Recv()
		if err != nil {
			return nil, err
		}
		for _, change := range message.GetChanges() {
			names = append(names, change.GetName())
		}
	}
	return reply{"names": names}, nil
}
