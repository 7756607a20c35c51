# Installs Node.js for Windows under Wine, in the working directory. It needs wine, wine64, binutils and micromamba.
set -eu
export WINEPREFIX=$PWD/wine WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
wine wineboot -i
wine reg add 'HKCU\Software\Wine' /v Version /d win10 /f
micromamba create -y -q -p "$PWD/conda" --platform win-64 -c conda-forge --no-deps nodejs=20.20.0
cp conda/node.exe wine/drive_c/
rm -r conda
# Go programs, such as esbuild, load this library, which Wine 8 lacks.
printf 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n' > prng.def
ld -m i386pep --shared -e 0 -o wine/drive_c/windows/system32/bcryptprimitives.dll prng.def
wineserver --wait
