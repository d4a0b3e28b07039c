// rueidislock: a waiter sleeps on after Redis has restarted. This program starts its own redis-server on a free port that you name.
//
//	go mod init reproduction && go get github.com/redis/rueidis@v1.0.80 && go mod tidy
//	go run rueidislock-wait-after-restart.go 6390
package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func startRedis(port string) (stop func()) {
	server := exec.Command("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "")
	check(server.Start())
	time.Sleep(time.Second)
	return func() {
		server.Process.Kill()
		server.Wait()
	}
}

func newLocker(port string) rueidislock.Locker {
	locker, err := rueidislock.NewLocker(rueidislock.LockerOption{ClientOption: rueidis.ClientOption{InitAddress: []string{"127.0.0.1:" + port}}})
	check(err)
	return locker
}

func main() {
	port := os.Args[1]
	stop := startRedis(port)
	defer func() { stop() }()
	holder, waiter := newLocker(port), newLocker(port)
	_, release, err := holder.TryWithContext(context.Background(), "orders")
	check(err)

	result := make(chan error)
	go func() {
		_, _, err := waiter.WithContext(context.Background(), "orders")
		result <- err
	}()
	time.Sleep(500 * time.Millisecond)

	stop()
	time.Sleep(time.Second)
	stop = startRedis(port)
	release()

	fmt.Println("expected: the waiter gets the free lock, or an error")
	select {
	case err := <-result:
		fmt.Println("observed: WithContext returned; error:", err)
	case <-time.After(15 * time.Second):
		fmt.Println("observed: it still waits 15 s after the restart and the release")
	}
}
