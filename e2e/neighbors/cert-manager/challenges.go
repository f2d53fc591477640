package main

import (
	"context"
	"errors"
	"time"

	"github.com/cert-manager/cert-manager/pkg/acme"
	cmacme "github.com/cert-manager/cert-manager/pkg/apis/acme/v1"
	"github.com/cert-manager/cert-manager/pkg/controller"
	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http"
	acmeapi "github.com/cert-manager/cert-manager/third_party/forked/acme"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

type queue = workqueue.TypedRateLimitingInterface[types.NamespacedName]

// challenges takes the place of upstream's controller of that name, which imports the SDKs of all DNS providers. It drives
// upstream's HTTP-01 solver through the same steps, so the pods, Services, Ingresses and HTTPRoutes are cert-manager's own.
type challenges struct {
	*controller.Context
	solver *http.Solver
}

func init() {
	controller.Register("challenges", func(factory *controller.ContextFactory) (controller.Interface, error) {
		return controller.NewBuilder(factory, "challenges").For(&challenges{}).Complete()
	})
}

// Register returns the queue of Challenges, and the caches that the solver reads.
func (c *challenges) Register(shared *controller.Context) (queue, []cache.InformerSynced, error) {
	solver, err := http.NewSolver(shared)
	if err != nil {
		return nil, nil, err
	}
	c.Context, c.solver = shared, solver
	waiting := workqueue.NewTypedRateLimitingQueue(
		workqueue.NewTypedItemExponentialFailureRateLimiter[types.NamespacedName](time.Second, 3*time.Second))
	informer := shared.SharedInformerFactory.Acme().V1().Challenges().Informer()
	if _, err := informer.AddEventHandler(controller.QueuingEventHandler(waiting)); err != nil {
		return nil, nil, err
	}
	metadata := shared.HTTP01ResourceMetadataInformersFactory
	return waiting, []cache.InformerSynced{
		informer.HasSynced,
		metadata.ForResource(corev1.SchemeGroupVersion.WithResource("pods")).Informer().HasSynced,
		metadata.ForResource(corev1.SchemeGroupVersion.WithResource("services")).Informer().HasSynced,
		shared.KubeSharedInformerFactory.Ingresses().Informer().HasSynced,
		shared.GWShared.Gateway().V1().HTTPRoutes().Informer().HasSynced,
	}, nil
}

// ProcessItem takes a Challenge one step further. After an error it is called again.
func (c *challenges) ProcessItem(ctx context.Context, key types.NamespacedName) error {
	client := c.CMClient.AcmeV1().Challenges(key.Namespace)
	challenge, err := client.Get(ctx, key.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	} else if err != nil {
		return err
	}
	if acme.IsFinalState(challenge.Status.State) {
		return nil
	}
	before := challenge.Status
	if err = c.advance(ctx, challenge); err != nil {
		challenge.Status.Reason = err.Error()
	}
	if challenge.Status == before {
		return err
	}
	_, written := client.UpdateStatus(ctx, challenge, metav1.UpdateOptions{})
	return errors.Join(err, written)
}

// advance presents the challenge. Once the self check passes, it asks the ACME server to validate it, and removes the solver.
func (c *challenges) advance(ctx context.Context, challenge *cmacme.Challenge) error {
	issuer, err := c.CMClient.CertmanagerV1().Issuers(challenge.Namespace).Get(ctx, challenge.Spec.IssuerRef.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if !challenge.Status.Presented {
		if err := c.solver.Present(ctx, issuer, challenge); err != nil {
			return err
		}
		challenge.Status = cmacme.ChallengeStatus{Processing: true, Presented: true, State: cmacme.Pending}
		return nil
	}
	if err := c.solver.Check(ctx, issuer, challenge); err != nil {
		return err
	}
	server, err := c.ACMEAccountRegistry.GetClient(string(issuer.UID))
	if err != nil {
		return err
	}
	if _, err := server.Accept(ctx, &acmeapi.Challenge{URI: challenge.Spec.URL, Token: challenge.Spec.Token}); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	result := cmacme.ChallengeStatus{State: cmacme.Valid}
	if _, err := server.WaitAuthorization(limited, challenge.Spec.AuthorizationURL); err != nil {
		result = cmacme.ChallengeStatus{State: cmacme.Invalid, Reason: err.Error()}
	}
	challenge.Status = result
	return c.solver.CleanUp(ctx, challenge)
}
