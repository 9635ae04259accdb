"""Derives an image that has one more folder: add_layer.py BASE.tar FOLDER TAG OUT.tar COMMAND..."""

import hashlib
import io
import json
import sys
import tarfile
from pathlib import Path

base_path, folder, tag, out_path, *command = sys.argv[1:]
layer = io.BytesIO()
with tarfile.open(fileobj=layer, mode="w") as files:
    files.add(folder, Path(folder).name)

with tarfile.open(base_path) as base, tarfile.open(out_path, "w") as out:
    [manifest] = json.load(base.extractfile("manifest.json"))
    for name in manifest["Layers"]:
        out.addfile(base.getmember(name), base.extractfile(name))
    config = json.load(base.extractfile(manifest["Config"]))
    config["config"] = {"User": config["config"]["User"], "Entrypoint": command}
    config["rootfs"]["diff_ids"].append("sha256:" + hashlib.sha256(layer.getvalue()).hexdigest())
    layers = [*manifest["Layers"], "layer.tar"]
    manifest = {"Config": "config.json", "RepoTags": [tag], "Layers": layers}
    for name, content in {
        "layer.tar": layer.getvalue(),
        "config.json": json.dumps(config).encode(),
        "manifest.json": json.dumps([manifest]).encode(),
    }.items():
        entry = tarfile.TarInfo(name)
        entry.size = len(content)
        out.addfile(entry, io.BytesIO(content))
