"""pod_variables.py POD ROOT: does a kubelet's part for a pod of the present namespace.

Writes the pod's secret and projected volumes below the directory ROOT, and prints its container's environment as NAME=VALUE lines,
with the paths of those volumes moved below ROOT too.
"""
import base64
import json
import pathlib
import re
import subprocess
import sys


def get(kind, name):
    return json.loads(subprocess.check_output(["kubectl", "get", kind, name, "-o", "json"]))


def secret(name):
    return {key: base64.b64decode(value) for key, value in get("secret", name)["data"].items()}


pod, root = get("pod", sys.argv[1]), sys.argv[2]
container = pod["spec"]["containers"][0]
mounts = {mount["name"]: mount["mountPath"] for mount in container["volumeMounts"]}
secret_volumes = [volume for volume in pod["spec"]["volumes"] if "secret" in volume]
for volume in secret_volumes:
    data = secret(volume["secret"]["secretName"])
    directory = pathlib.Path(root + mounts[volume["name"]])
    directory.mkdir(parents=True, exist_ok=True)
    for item in volume["secret"].get("items", [{"key": key, "path": key} for key in data]):
        (directory / item["path"]).write_bytes(data[item["key"]])

projected_volumes = [volume for volume in pod["spec"]["volumes"] if "projected" in volume]
for volume in projected_volumes:
    directory = pathlib.Path(root + mounts[volume["name"]])
    directory.mkdir(parents=True, exist_ok=True)
    for source in volume["projected"]["sources"]:
        if "serviceAccountToken" in source:
            token = subprocess.check_output(["kubectl", "create", "token", pod["spec"]["serviceAccountName"]])
            (directory / source["serviceAccountToken"]["path"]).write_bytes(token)
        for item in source.get("configMap", {}).get("items", []):
            (directory / item["path"]).write_text(get("configmap", source["configMap"]["name"])["data"][item["key"]])

environment = {"MLOG_DATA_DIR": root + mounts["data"]}
for variable in container["env"]:
    source = variable.get("valueFrom", {})
    if "secretKeyRef" in source:
        value = secret(source["secretKeyRef"]["name"])[source["secretKeyRef"]["key"]].decode()
    elif "fieldRef" in source:
        label = re.fullmatch(r"metadata.labels\['(.*)'\]", source["fieldRef"]["fieldPath"])
        section, field = source["fieldRef"]["fieldPath"].split(".", 1)
        value = pod["metadata"]["labels"].get(label[1], "") if label else pod[section].get(field, "")
    else:
        value = re.sub(r"\$\((\w+)\)", lambda name: environment.get(name[1], name[0]), variable["value"])
    for volume in secret_volumes + projected_volumes:
        value = value.replace(mounts[volume["name"]], root + mounts[volume["name"]])
    environment[variable["name"]] = value
for name, value in environment.items():
    print(f"{name}={value}")
