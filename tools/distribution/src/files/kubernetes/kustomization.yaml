# Three members: kubectl apply -k kubernetes
# Build and push the image first, and enter its name here.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: baton
resources:
  - namespace.yaml
  - services.yaml
  - members.yaml
images:
  - name: baton
    newName: baton
    newTag: 0.1.0-SNAPSHOT
