# Runs a function from any of the templates; see ../openfaas/README.md. The name of this Service is the function's name in MISO.
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: visits
spec:
  template:
    spec:
      containers:
        - image: registry.example.com/visits:latest
          # Without this probe, requests arrive as soon as the watchdog listens, before the function is ready.
          readinessProbe:
            httpGet:
              path: /_/health
              port: 8080
          # Knative warns about a container without these restrictions.
          securityContext:
            allowPrivilegeEscalation: false
            runAsNonRoot: true
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          resources:
            limits:
              memory: 256Mi
