//go:build ignore

// Leads and resigns with client-go's leader election. The times keep the usual ratio of 15 : 10 : 2.
// Change the calls and their options to those of your own code.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

func main() {
	config := must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	config.QPS = -1 // leaders change far more often here than in production
	client := coordination.NewForConfigOrDie(config)
	// To test your own function, call it here in place of the library.
	serve(func() error {
		ctx, resign := context.WithCancel(context.Background())
		leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				Client:     client,
				LeaseMeta:  meta.ObjectMeta{Namespace: "default", Name: key},
				LockConfig: resourcelock.ResourceLockConfig{Identity: fmt.Sprint(os.Getenv("CONTENDER"), "-", time.Now().UnixNano())},
			},
			ReleaseOnCancel: true,
			LeaseDuration:   lease,
			RenewDeadline:   lease * 10 / 15,
			RetryPeriod:     lease * 2 / 15,
			Callbacks: leaderelection.LeaderCallbacks{
				OnStartedLeading: func(leading context.Context) {
					work(leading.Done())
					resign()
				},
				OnStoppedLeading: func() {},
			},
		})
		<-ctx.Done() // after a loss, RunOrDie returns before the work has ended
		return nil
	})
}
