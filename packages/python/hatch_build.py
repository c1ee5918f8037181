"""Adds the broker of the built checkout to the wheel."""

import hashlib
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class RuntimeHook(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        checkout = Path(self.root).parents[1]
        node = shutil.which("node")
        if node is None or not (checkout / "dist").is_dir():
            raise RuntimeError(f"building the wheel needs Node and a built checkout: run npm ci in {checkout}")
        self._runtime = tempfile.TemporaryDirectory()
        script = "scripts/artifacts/copy-runtime.ts"
        subprocess.run([node, "--import", "tsx", script, self._runtime.name], cwd=checkout, check=True)
        runtime = Path(self._runtime.name)
        files = sorted(path for path in runtime.rglob("*") if path.is_file())
        # The broker writes code caches into its folder, and pip leaves them there. No other build may find them.
        name = hashlib.sha256(b"".join(file.read_bytes() for file in files)).hexdigest()[:12]
        for file in files:
            build_data["force_include"][str(file)] = f"ottla/runtime/{name}/{file.relative_to(runtime).as_posix()}"
        (runtime / "current").write_text(name)
        build_data["force_include"][str(runtime / "current")] = "ottla/runtime/current"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self._runtime.cleanup()
