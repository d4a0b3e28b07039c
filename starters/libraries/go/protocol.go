//go:build ignore

// Talks to redlock-chaos, and needs no change. The test decides when the program asks for the lock,
// and how long the work takes. Like a service, the program logs an error and lives on.
// The constraint `ignore` keeps the files of this folder out of your own build.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	key        = os.Getenv("LOCK_KEY")
	lease      = time.Duration(must(strconv.Atoi(os.Getenv("LOCK_TTL_MS")))) * time.Millisecond
	orders     = make(chan string)
	hasEntered bool
	// Takes the place of the work while `compare` times the lock.
	noteGrant func()
	// Only a read-write lock may set this: a program that says `shared` is tested as one.
	isReader bool
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func variant(name string) bool { return slices.Contains(os.Args[1:], name) }

// work is the critical section. It ends early if lost, which may be nil, becomes ready.
func work(lost <-chan struct{}) { hold(lost, nil) }

func hold(lost, renewed <-chan struct{}) {
	if noteGrant != nil {
		noteGrant()
		return
	}
	hasEntered = true
	if isReader {
		fmt.Println("enter", key, "shared")
	} else {
		fmt.Println("enter", key)
	}
	for {
		select {
		case <-orders:
			return
		case <-renewed:
			fmt.Println("renewed", key)
		case <-lost:
			fmt.Println("lost", key)
			lost, renewed = nil, nil
		}
	}
}

// workRenewing calls renew three times in a lease, and stops the work if that fails.
func workRenewing(renew func() error) {
	done, lost, renewed := make(chan struct{}), make(chan struct{}), make(chan struct{}, 1)
	defer close(done)
	go func() {
		for ticks := time.Tick(lease / 3); ; {
			select {
			case <-done:
				return
			case <-ticks:
			}
			if err := renew(); err != nil {
				log.Print(err)
				close(lost)
				return
			}
			renewed <- struct{}{}
		}
	}()
	hold(lost, renewed)
}

func attempt(turn func() error) {
	if err := turn(); err != nil {
		log.Print(err)
	}
}

// timeTurns takes the lock as often as possible, and then reports each wait.
func timeTurns(turn func() error, length time.Duration) {
	var waits []time.Duration
	began := time.Now()
	askedAt := began
	noteGrant = func() { waits = append(waits, time.Since(askedAt)) }
	for ; askedAt.Sub(began) < length; askedAt = time.Now() {
		attempt(turn)
	}
	noteGrant = nil
	for _, wait := range waits {
		fmt.Println("waited", key, 1000*wait.Seconds())
	}
	fmt.Println("timed", key, 1000*askedAt.Sub(began).Seconds())
}

// serve repeats turn, which takes the lock, calls work, and releases the lock.
func serve(turn func() error) {
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			orders <- lines.Text()
		}
		os.Exit(0)
	}()
	for {
		hasEntered = false
		fmt.Println("try", key, "timeable")
		if millis, isTimed := strings.CutPrefix(<-orders, "time "); isTimed {
			timeTurns(turn, must(time.ParseDuration(millis+"ms")))
			continue
		}
		attempt(turn)
		if !hasEntered {
			fmt.Println("refused", key)
		}
	}
}
