# Copy this file to /etc/grafana/provisioning/dashboards, and the Grafana dashboards to the directory in `path`.
apiVersion: 1
providers:
  - name: platform
    folder: Platform
    type: file
    options: {path: /var/lib/grafana/dashboards/platform}
