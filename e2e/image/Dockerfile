# An image with Postern's two programs and their licenses, and nothing else. It is for the platform that --platform names, and by
# default for that of the builder. The compiler always runs natively, so another platform needs no emulator.
#
# docker build -f e2e/image/Dockerfile -t postern --platform linux/amd64 .
FROM --platform=$BUILDPLATFORM rust:1.95-slim-bookworm AS build
ARG BUILDARCH
ARG TARGETARCH
RUN packages=python3 && \
    if [ "$TARGETARCH" != "$BUILDARCH" ]; then packages="$packages crossbuild-essential-$TARGETARCH"; fi && \
    apt-get update -qq && apt-get install -y -qq --no-install-recommends $packages
WORKDIR /source
COPY . .
ARG PROFILE=dist
RUN --mount=type=cache,target=/usr/local/cargo/registry,sharing=locked --mount=type=cache,target=/target,sharing=locked \
    CARGO_TARGET_DIR=/target charts/release/compile --licenses "$TARGETARCH" /programs

FROM scratch
COPY --from=build /programs/ /
LABEL org.opencontainers.image.title=Postern org.opencontainers.image.licenses=Apache-2.0
USER 65532:65532
ENTRYPOINT ["/postern"]
