// Package cluster connects to coordinators and reads their errors.
package cluster

import (
	"cmp"
	"context"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"
)

const maxMessageBytes = 9 << 20

// Addresses returns the coordinators in SYNOD_ADDRESS.
func Addresses() []string {
	return strings.Split(cmp.Or(os.Getenv("SYNOD_ADDRESS"), "127.0.0.1:7401"), ",")
}

// accessToken is sent with each call, unless it is empty.
type accessToken string

func (token accessToken) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	if token == "" {
		return nil, nil
	}
	return map[string]string{"authorization": "Bearer " + string(token)}, nil
}

func (accessToken) RequireTransportSecurity() bool {
	return false
}

// Dial returns a connection that sends SYNOD_TOKEN. It has no TLS, which suits only a cluster on loopback.
func Dial(address string) (*grpc.ClientConn, error) {
	return grpc.NewClient(address,
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithPerRPCCredentials(accessToken(os.Getenv("SYNOD_TOKEN"))),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessageBytes)),
	)
}

// Detail returns the error's detail of type T, such as errdetails.RetryInfo, or nil.
func Detail[T any](err error) *T {
	for _, detail := range status.Convert(err).Details() {
		if found, ok := detail.(*T); ok {
			return found
		}
	}
	return nil
}
