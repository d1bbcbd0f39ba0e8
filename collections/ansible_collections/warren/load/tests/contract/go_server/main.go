// A gRPC server on loopback that echoes every request and closes each connection after 100 ms.
// It prints its address, and ends when its standard input does.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/protobuf/types/known/emptypb"
)

func echo(_ any, stream grpc.ServerStream) error {
	var message emptypb.Empty // it keeps unknown fields
	if err := stream.RecvMsg(&message); err != nil {
		return err
	}
	return stream.SendMsg(&message)
}

func main() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	age := keepalive.ServerParameters{MaxConnectionAge: 100 * time.Millisecond}
	go grpc.NewServer(grpc.KeepaliveParams(age), grpc.UnknownServiceHandler(echo)).Serve(listener)
	fmt.Println(listener.Addr())
	io.Copy(io.Discard, os.Stdin)
}
