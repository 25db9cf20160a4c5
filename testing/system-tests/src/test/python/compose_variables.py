"""Prints the services of a Compose file or, if one is named, its environment as NAME=VALUE lines."""
import sys

import yaml

with open(sys.argv[1], encoding="utf-8") as file:
    services = yaml.safe_load(file)["services"]
if len(sys.argv) == 2:
    lines = services
else:
    environment = services[sys.argv[2]]["environment"]
    lines = environment if isinstance(environment, list) else [f"{name}={value}" for name, value in environment.items()]
print(*lines, sep="\n")
