module worker

go 1.27.0

require (
	k8s.io/apimachinery v0.38.0
	k8s.io/client-go v0.38.0
)
