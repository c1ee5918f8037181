"""Adds the broker of the built checkout to the wheel."""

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
        # File by file, because hatchling skips some folders by their names.
        for file in sorted(Path(self._runtime.name).rglob("*")):
            if file.is_file():
                inside = file.relative_to(self._runtime.name).as_posix()
                build_data["force_include"][str(file)] = f"ottla/runtime/{inside}"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self._runtime.cleanup()
