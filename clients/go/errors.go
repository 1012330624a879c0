package lockstep

import (
	"io"
	"strings"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// Error is a failed call. errors.As finds it, and status.Code returns its gRPC status.
type Error struct {
	// Code is AWS's code, such as ParameterNotFound. It is empty if no node has answered.
	Code      string
	RequestID string
	status    *status.Status
}

func (e *Error) Error() string {
	return first(e.Code, e.status.Code().String()) + ": " + e.status.Message()
}

// GRPCStatus returns the status with its details.
func (e *Error) GRPCStatus() *status.Status { return e.status }

func typed(err error, trailers metadata.MD) error {
	if err == nil || err == io.EOF {
		return err
	}
	value := func(name string) string { return strings.Join(trailers.Get(name), "") }
	return &Error{value("x-amzn-errortype"), value("x-amzn-requestid"), status.Convert(err)}
}
