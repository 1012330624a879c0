package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	lockstep "lockstep-kms-client"
	ssmv1 "lockstep-kms-client/lockstep/ssm/v1"
	watchv1 "lockstep-kms-client/watch/v1"
)

const roundsMin = 334

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// load reads and writes at least 2,000 times, until the file `stop` exists. See grpc_clients.rs.
func load(example *lockstep.Client) {
	ctx, cancel := context.WithCancel(context.Background())
	must(must(watchv1.NewWatchServiceClient(example).Watch(ctx, &watchv1.WatchRequest{Path: proto.String("/go")})).Recv())
	cancel()
	web := lockstep.WebIdentity{RoleARN: os.Getenv("ROLE"), TokenFile: "../token"}
	certificate := must(tls.LoadX509KeyPair("../app.pem", "../app.key"))
	var group sync.WaitGroup
	for number, client := range []*lockstep.Client{
		example,
		must(lockstep.New(lockstep.Options{Credentials: web, Refresh: time.Second})),
		must(lockstep.New(lockstep.Options{Certificate: &certificate})),
	} {
		group.Add(1)
		go func(number int, client *lockstep.Client) {
			work(number, ssmv1.NewSsmServiceClient(client))
			group.Done()
		}(number, client)
	}
	group.Wait()
}

func work(number int, ssm ssmv1.SsmServiceClient) {
	ctx, name := context.Background(), fmt.Sprint("/go/", number)
	get := &ssmv1.GetParameterRequest{Name: &name}
	var typed *lockstep.Error
	if _, err := ssm.GetParameter(ctx, get); !errors.As(err, &typed) || typed.Code != "ParameterNotFound" || status.Code(err) != codes.NotFound {
		panic(err)
	}
	for version := int64(1); ; version++ {
		value, kind := fmt.Sprint(version), ssmv1.ParameterType_PARAMETER_TYPE_STRING
		put := &ssmv1.PutParameterRequest{Name: &name, Value: &value, Type: &kind, Overwrite: proto.Bool(true)}
		if must(ssm.PutParameter(ctx, put)).GetVersion() != version || must(ssm.GetParameter(ctx, get)).Parameter.GetValue() != value {
			panic("a write took effect twice, or was not read")
		}
		if number == 0 && version%10 == 0 {
			fmt.Println(version)
		}
		if _, err := os.Stat("../stop"); err == nil && version >= roundsMin {
			return
		}
	}
}
