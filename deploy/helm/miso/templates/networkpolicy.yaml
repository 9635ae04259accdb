{{- if .Values.networkPolicy.enabled }}
{{- if eq .Values.network "host" }}
{{- fail "networkPolicy.enabled: a NetworkPolicy does not apply to the host network; use network: pod, or a firewall" }}
{{- end }}
# Blocks all other traffic to the nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: miso-node
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "miso.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "miso.selector" . | nindent 6 }}
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "miso.selector" . | nindent 14 }}
        {{- with .Values.networkPolicy.functions }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - port: grpc
          protocol: TCP
        {{- if include "miso.directPort" . }}
        - port: direct
          protocol: TCP
        {{- end }}
        {{- if include "miso.redisPort" . }}
        - port: redis
          protocol: TCP
        {{- end }}
    {{- if (.Values.hub).enabled }}
    # Sites connect from outside the cluster, and authenticate with their certificates.
    - ports:
        - port: peers
          protocol: TCP
    {{- else if include "miso.certificate" . }}
    - from:
        - podSelector:
            matchLabels:
              {{- include "miso.selector" . | nindent 14 }}
      ports:
        - port: peers
          protocol: TCP
    {{- end }}
    {{- with .Values.networkPolicy.management }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: management
          protocol: TCP
    {{- end }}
{{- end }}
