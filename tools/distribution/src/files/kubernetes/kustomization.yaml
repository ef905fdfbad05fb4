# Three members: kubectl apply -k kubernetes
# Enter the name of the image here: that of a release, or one that you have built and pushed.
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
