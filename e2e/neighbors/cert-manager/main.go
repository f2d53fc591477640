// cert-manager runs those controllers of cert-manager's library that issue certificates by ACME, for Ingresses, Gateways and
// ListenerSets. It stands for upstream's program, whose Go module is not published. There is no webhook and no leader election.
//
// usage: cert-manager -solver-image NAME:TAG -dns ADDRESS:PORT      KUBECONFIG names the cluster
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/cert-manager/cert-manager/pkg/controller"
	"github.com/cert-manager/cert-manager/pkg/util/feature"
	"k8s.io/apimachinery/pkg/api/resource"

	// Each of these packages registers a controller or a kind of issuer.
	_ "github.com/cert-manager/cert-manager/pkg/controller/acmeorders"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificate-shim/gateways"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificate-shim/ingresses"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificate-shim/listenerset"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/acme"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/issuing"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/keymanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/readiness"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/requestmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/trigger"
	_ "github.com/cert-manager/cert-manager/pkg/controller/issuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/acme"
)

// A worker of the challenges is busy for the whole self check, which takes eight seconds.
const workers = 16

func main() {
	image := flag.String("solver-image", "", "the image of the pods that answer challenges")
	dns := flag.String("dns", "", "the DNS server that resolves hosts for the self check")
	flag.Parse()
	if *image == "" || *dns == "" {
		log.Fatal("usage: cert-manager -solver-image NAME:TAG -dns ADDRESS:PORT")
	}
	log.Fatal("cert-manager: ", run(context.Background(), options(*image, *dns)))
}

func options(image, dns string) controller.ContextOptions {
	return controller.ContextOptions{
		Kubeconfig:    os.Getenv("KUBECONFIG"),
		ConfigOptions: controller.ConfigOptions{EnableGatewayAPI: true, EnableGatewayAPIListenerSet: true},
		ACMEOptions: controller.ACMEOptions{
			HTTP01SolverImage:                 image,
			HTTP01SolverNameservers:           []string{dns},
			HTTP01SolverResourceRequestCPU:    resource.MustParse("1m"),
			HTTP01SolverResourceRequestMemory: resource.MustParse("16Mi"),
			HTTP01SolverResourceLimitsCPU:     resource.MustParse("1"),
			HTTP01SolverResourceLimitsMemory:  resource.MustParse("64Mi"),
			ACMEHTTP01SolverRunAsNonRoot:      true,
		},
		IngressShimOptions: controller.IngressShimOptions{DefaultIssuerKind: "Issuer", DefaultIssuerGroup: "cert-manager.io"},
		CertificateOptions: controller.CertificateOptions{
			// The shims tell the solver its parent and its Ingress by annotations, which have to reach the Order.
			CopiedAnnotationPrefixes:                 []string{"*"},
			CertificateRequestMinimumBackoffDuration: time.Hour,
			CertificateRequestMaximumBackoffDuration: time.Hour,
		},
	}
}

// run returns when the first controller ends.
func run(ctx context.Context, options controller.ContextOptions) error {
	if err := feature.DefaultMutableFeatureGate.Set("ListenerSets=true"); err != nil {
		return err
	}
	factory, err := controller.NewContextFactory(ctx, options)
	if err != nil {
		return err
	}
	ended := make(chan error)
	for name, construct := range controller.Known() {
		loop, err := construct(factory)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		go func() { ended <- fmt.Errorf("%s has ended: %v", name, loop.Run(workers, ctx)) }()
	}
	shared, err := factory.Build()
	if err != nil {
		return err
	}
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	shared.HTTP01ResourceMetadataInformersFactory.Start(ctx.Done())
	shared.GWShared.Start(ctx.Done())
	return <-ended
}
