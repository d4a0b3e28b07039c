// rueidislock: WithContext waits for a free lock after one slow reply. Use a Redis that nothing else uses.
//
//	go mod init reproduction && go get github.com/redis/rueidis@v1.0.80 && go mod tidy
//	go run rueidislock-endless-wait.go 127.0.0.1:6379
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	server := rueidis.ClientOption{InitAddress: []string{os.Args[1]}}
	admin, err := rueidis.NewClient(server)
	check(err)
	locker, err := rueidislock.NewLocker(rueidislock.LockerOption{ClientOption: server, KeyMajority: 1, NoLoopTracking: true})
	check(err)

	// The deadline only ends the demonstration. It is three times the default KeyValidity.
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()

	// One ordinary turn loads the scripts.
	_, release, err := locker.WithContext(ctx, "warm-up")
	check(err)
	release()

	check(admin.Do(ctx, admin.B().ClientPause().Timeout(100).Build()).Error())
	start := time.Now()
	_, release, err = locker.WithContext(ctx, "orders")
	waited := time.Since(start).Round(100 * time.Millisecond)

	fmt.Println("expected: the lock is acquired once the pause of 100 ms is over")
	if err == nil {
		fmt.Println("observed: acquired after", waited)
		release()
		return
	}
	keys, readErr := admin.Do(context.Background(), admin.B().Keys().Pattern("rueidislock:*").Build()).AsStrSlice()
	check(readErr)
	fmt.Printf("observed: %v after %v; lock keys in Redis: %d\n", err, waited, len(keys))
}
