"""Django with the middleware of a new project, its login view, and its views for files."""

from django.conf import settings
from django.contrib.auth import get_user_model
from django.contrib.auth.decorators import login_required
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.http import FileResponse, HttpResponse
from django.urls import path
from django.utils.module_loading import import_string
from django.views.decorators.cache import cache_control
from django.views.static import serve

TEMPLATE_LOADER = ("django.template.loaders.locmem.Loader", {"registration/login.html": "{% csrf_token %}"})
settings.configure(
    SECRET_KEY="a secret of the test",
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["localhost"],
    LOGIN_URL="/login",
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes", "django.contrib.sessions"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite3"}},
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "OPTIONS": {"loaders": [TEMPLATE_LOADER]}}],
    MIDDLEWARE=[
        "django.middleware.security.SecurityMiddleware",
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.middleware.common.CommonMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.messages.middleware.MessageMiddleware",
        "django.middleware.clickjacking.XFrameOptionsMiddleware",
        f"{__name__}.add_token",
    ],
)


def add_token(get_response):
    def middleware(request):
        response = get_response(request)
        if not request.path.startswith("/assets/") and request.user.is_authenticated:
            response["X-CSRF-Token"] = f"token of {request.user}"
        return response

    return middleware


@login_required
def me(request):
    return HttpResponse(f"hello {request.user}")


@login_required
def download(request):
    return FileResponse(open(f"keys/{request.user}.txt", "rb"), as_attachment=True)


@login_required
def report(request):
    return serve(request, f"{request.user}.txt", document_root="keys")


app = get_wsgi_application()
urlpatterns = [
    # Its module needs the models, which the line above loads.
    path("login", import_string("django.contrib.auth.views.LoginView").as_view()),
    path("me", me),
    path("me/download", download),
    path("me/report", report),
    path("static/<path:path>", serve, {"document_root": "static"}),
    path("assets/<path:path>", cache_control(public=True, max_age=86400)(serve), {"document_root": "assets"}),
]
call_command("migrate", verbosity=0, skip_checks=True)
for user in ("ada", "bob", "eve"):
    get_user_model().objects.create_user(user, password="secret")
