#!/bin/sh
# copy-node.sh DIRECTORY: copies Node from its Debian image, so that it runs in a Java image without an additional package.
set -eu
mkdir -p "$1/bin" "$1/lib"
cd "$1"
cp /usr/local/LICENSE .
# Stripping symbols makes Node a seventh smaller.
strip -o bin/node /usr/local/bin/node

# Java images lack libatomic. Unlike LD_LIBRARY_PATH, a RUNPATH does not reach the JVM.
cp /usr/lib/*/libatomic.so.1 lib
# shellcheck disable=SC2016  # the dynamic linker expands it
patchelf --set-rpath '$ORIGIN/../lib' bin/node

license='GPL-3.0-or-later WITH GCC-exception-3.1'
version=$(dpkg-query --show --showformat '${Version}' libatomic1)
source=$(dpkg-query --show --showformat '${source:Package}' libatomic1)
# The copyright file has the exception, and refers to the other file for the license.
cat /usr/share/doc/libatomic1/copyright /usr/share/common-licenses/GPL-3 | gzip -9n >lib/LICENSE.gz
cat >lib/NOTICE <<END

------------------------------------------------------------------------------

libatomic1 $version

License: $license, in node/lib/LICENSE.gz
Source: Debian's source package $source $version
END
# Scanners find a Debian library by its package, which the final image does not have.
cat >lib/sbom.cdx.json <<END
{
  "bomFormat": "CycloneDX",
  "specVersion": "1.6",
  "version": 1,
  "components": [
    {
      "type": "library",
      "name": "libatomic1",
      "version": "$version",
      "purl": "pkg:deb/debian/libatomic1@$(echo "$version" | sed 's/+/%2B/g')?upstream=$source",
      "licenses": [{ "expression": "$license" }]
    }
  ]
}
END
