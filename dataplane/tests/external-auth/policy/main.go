// An authorization service that allows every request unless policy.rego denies it. Like the Envoy plugin of Open Policy Agent, it
// gives the policy the CheckRequest as JSON. Prints its address.
package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"log"
	"net"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	auth "github.com/envoyproxy/go-control-plane/envoy/service/auth/v3"
	"github.com/open-policy-agent/opa/v1/rego"
	"google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/protojson"
)

//go:embed policy.rego
var policy string

type service struct {
	auth.UnimplementedAuthorizationServer
	query rego.PreparedEvalQuery
}

// denials returns the policy's reasons to deny a request, separated by commas. Without any, the request is allowed.
func (s service) denials(ctx context.Context, check *auth.CheckRequest) (string, error) {
	text, err := protojson.Marshal(check)
	if err != nil {
		return "", err
	}
	var input map[string]any
	if err := json.Unmarshal(text, &input); err != nil {
		return "", err
	}
	results, err := s.query.Eval(ctx, rego.EvalInput(input))
	if err != nil {
		return "", err
	}
	if len(results) != 1 {
		return "", fmt.Errorf("the policy has %d results", len(results))
	}
	return fmt.Sprint(results[0].Expressions[0].Value), nil
}

func (s service) Check(ctx context.Context, check *auth.CheckRequest) (*auth.CheckResponse, error) {
	denials, err := s.denials(ctx, check)
	if err != nil {
		return nil, err
	}
	if denials != "" {
		return &auth.CheckResponse{
			Status:       &status.Status{Code: int32(codes.PermissionDenied)},
			HttpResponse: &auth.CheckResponse_DeniedResponse{DeniedResponse: &auth.DeniedHttpResponse{Body: denials}},
		}, nil
	}
	return &auth.CheckResponse{
		Status: &status.Status{Code: int32(codes.OK)},
		HttpResponse: &auth.CheckResponse_OkResponse{OkResponse: &auth.OkHttpResponse{
			Headers: []*core.HeaderValueOption{{Header: &core.HeaderValue{Key: "x-user", Value: "guest"}}},
			ResponseHeadersToAdd: []*core.HeaderValueOption{
				header("vary", "cookie", core.HeaderValueOption_APPEND_IF_EXISTS_OR_ADD),
				header("cache-control", "max-age=60", core.HeaderValueOption_ADD_IF_ABSENT),
				header("x-version", "hidden", core.HeaderValueOption_OVERWRITE_IF_EXISTS_OR_ADD),
				header("x-powered-by", "hidden", core.HeaderValueOption_OVERWRITE_IF_EXISTS),
			},
		}},
	}, nil
}

func header(name, value string, action core.HeaderValueOption_HeaderAppendAction) *core.HeaderValueOption {
	return &core.HeaderValueOption{Header: &core.HeaderValue{Key: name, Value: value}, AppendAction: action}
}

func main() {
	compiled := rego.New(rego.Query(`concat(", ", data.envoy.authz.denials)`), rego.Module("policy.rego", policy))
	query, err := compiled.PrepareForEval(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer()
	auth.RegisterAuthorizationServer(server, service{query: query})
	fmt.Println(listener.Addr())
	log.Fatal(server.Serve(listener))
}
