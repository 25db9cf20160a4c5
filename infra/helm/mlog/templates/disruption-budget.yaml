apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "mlog.name" . }}
  labels: {{- include "mlog.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "mlog.selector" . | nindent 6 }}
